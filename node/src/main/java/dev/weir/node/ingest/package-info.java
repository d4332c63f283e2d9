/**
 * Imports messages from a {@link dev.weir.node.ingest.Source}.
 *
 * <p>Start at {@link dev.weir.node.ingest.Importer}. A message keeps its id, or gets one from its
 * time and its place in the source, so a second import stores nothing twice. One thread reads and
 * sorts the source, then settles windows of messages in order. Virtual threads ask which messages
 * are stored already and append the others. Memory does not grow with the source.
 */
@NullMarked
package dev.weir.node.ingest;

import org.jspecify.annotations.NullMarked;
