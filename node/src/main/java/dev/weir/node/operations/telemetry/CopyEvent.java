package dev.weir.node.operations.telemetry;

/**
 * A step of a copy, for the log and the console's timeline.
 *
 * @param detail may be empty
 */
public record CopyEvent(String text, String detail) {}
