/**
 * Copies, compares and repairs the rows of a table that both databases have.
 *
 * <p>Start at {@link dev.weir.node.copy.rows.transfer.CqlTableCopier}. {@code RangeCopy} writes the
 * backfill. {@code Search} finds suspects, and {@code RowDifference} tells how two rows differ.
 * {@code Comparison} and {@code Repair} decide by rereading single rows. {@code RowWriter} chooses
 * the writes and their times, with {@code RuledTtls} for the TTLs that CQL cannot read. {@code
 * WriteStatements} spells the writes, and {@code WriteBatches} sends them.
 *
 * <p>The copier and its fields are thread-safe. All other objects serve one call, on its thread.
 */
@NullMarked
package dev.weir.node.copy.rows.transfer;

import org.jspecify.annotations.NullMarked;
