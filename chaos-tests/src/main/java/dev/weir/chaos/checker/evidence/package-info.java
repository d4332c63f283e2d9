/**
 * Measurements of a run that the checks need in addition to its history.
 *
 * <p>Start at {@link dev.weir.chaos.checker.evidence.Observations}, which is thread-safe. Times are
 * nanoseconds on the history's ticker.
 */
@NullMarked
package dev.weir.chaos.checker.evidence;

import org.jspecify.annotations.NullMarked;
