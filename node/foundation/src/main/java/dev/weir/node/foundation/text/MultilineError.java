package dev.weir.node.foundation.text;

/**
 * Marks an exception whose message has several lines on purpose, such as a list of mistakes. The
 * command line escapes the line breaks of every other exception.
 */
public interface MultilineError {}
