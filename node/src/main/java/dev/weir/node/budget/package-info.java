/**
 * State that several stages share: the {@link dev.weir.node.budget.RetryBudget} for all retries and
 * hedges, and the {@link dev.weir.node.budget.QueuedCaller} that follows a request through
 * admission control.
 *
 * <p>Lock-free; any thread may call.
 */
@NullMarked
package dev.weir.node.budget;

import org.jspecify.annotations.NullMarked;
