/**
 * Writes channels as NDJSON that an import reads back unchanged.
 *
 * <p>Start at {@link dev.weir.node.export.Exporter}. The caller's thread writes; virtual threads
 * read ahead.
 */
@NullMarked
package dev.weir.node.export;

import org.jspecify.annotations.NullMarked;
