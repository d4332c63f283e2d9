/**
 * Moves live tables to a second database, and verifies the result. The mirror sends live writes to
 * both databases, the backfill copies the existing rows, and repairs copy the rows of writes that
 * the mirror has missed. {@code docs/design/copy.md} states the rules.
 *
 * <pre>
 *   operator ─► CopyOperations ─► CopyRecord ◄─ CopyPoller ─► CopyRun ─┬─► Mirror ─► MissedKeys
 *               CopyPlanner       in the source    every node          ├─► RangeWork
 *               CopyStatus, Verdict                                    ├─► Repairs
 *               CopyEnding                                             └─► GapRecorder
 * </pre>
 *
 * <p>All work blocks, on threads of its own. Event loops call only {@code MissedKeys}.
 */
@NullMarked
package dev.weir.node.copy;

import org.jspecify.annotations.NullMarked;
