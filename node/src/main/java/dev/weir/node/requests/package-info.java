/**
 * What a node knows about each request besides its answer: the caller, where the time went, and its
 * span. Metrics, the slow-request log and traces read it here.
 *
 * <p>Start at {@link dev.weir.node.requests.RequestObservers}, which the server tells of each
 * request. The pipeline's stages write to the request's {@link
 * dev.weir.node.requests.RequestProgress}. Everything runs on the request's threads, where nothing
 * may block. The exception is {@link dev.weir.node.requests.RetryPolicy}, which blocks a worker.
 */
@NullMarked
package dev.weir.node.requests;

import org.jspecify.annotations.NullMarked;
