/**
 * What the work on a table's rows shares with the code that schedules it: ranges, keys, results and
 * the pace.
 *
 * <p>Start at {@link dev.weir.node.copy.rows.TableCopier}. The package {@code transfer} implements
 * it, on top of {@code read} and {@code schema}. All work blocks its thread, so it never runs on an
 * event loop.
 */
@NullMarked
package dev.weir.node.copy.rows;

import org.jspecify.annotations.NullMarked;
