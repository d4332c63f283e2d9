/**
 * What a node knows about each request besides its answer: the caller, where the time went, and its
 * span. Metrics, the slow-request log and traces read it here.
 *
 * <p>Start at {@link dev.weir.node.foundation.requests.RequestObservers}, which the server tells of
 * each request. The pipeline's stages write to the request's {@link
 * dev.weir.node.foundation.requests.RequestProgress}. Everything runs on the request's threads,
 * where nothing may block. The exception is {@link dev.weir.node.foundation.requests.RetryPolicy},
 * which blocks a worker.
 *
 * <p>The stages also share the {@link dev.weir.node.foundation.requests.RetryBudget} for all
 * retries and hedges, and each {@link dev.weir.node.foundation.requests.CoalescedAnswer}, which the
 * server encodes once for many waiters.
 */
@NullMarked
package dev.weir.node.foundation.requests;

import org.jspecify.annotations.NullMarked;
