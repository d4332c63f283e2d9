/**
 * Well-tuned alternatives to Weir, for comparison.
 *
 * <p>Start at {@link dev.weir.chaos.bench.rival.BareDriver}. Thread-safe; only opening and closing
 * block.
 */
@NullMarked
package dev.weir.chaos.bench.rival;

import org.jspecify.annotations.NullMarked;
