/**
 * Open-loop and closed-loop load generators, with latency, error and CPU measurements.
 *
 * <p>Start at {@link dev.weir.chaos.bench.load.AlternatingRounds}. A measurement blocks its caller;
 * requests may complete on any thread.
 */
@NullMarked
package dev.weir.chaos.bench.load;

import org.jspecify.annotations.NullMarked;
