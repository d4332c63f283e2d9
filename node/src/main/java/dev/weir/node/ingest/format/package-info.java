/**
 * Reads the files in which people hold chat history.
 *
 * <p>Start at {@link dev.weir.node.ingest.format.ImportSource}. {@code Detection} recognises the
 * format. The format's reader streams the file and fills one {@code Draft} a message. {@code
 * Converter} applies the rules that all formats share. Everything runs on the caller's thread.
 */
@NullMarked
package dev.weir.node.ingest.format;

import org.jspecify.annotations.NullMarked;
