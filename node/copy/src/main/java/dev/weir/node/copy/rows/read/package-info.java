/**
 * Reads a table's rows as raw bytes, with the write time and expiry of each cell.
 *
 * <p>Start at {@link dev.weir.node.copy.rows.read.TableReader}. {@link
 * dev.weir.node.copy.rows.read.RowScan} reads page by page, and has {@code Slicer} divide what the
 * database cannot read at once. Methods block. A reader is thread-safe; a scan has one thread.
 */
@NullMarked
package dev.weir.node.copy.rows.read;

import org.jspecify.annotations.NullMarked;
