/**
 * Assembles a node from the other packages, and starts and stops its parts in order.
 *
 * <p>Weir exists for {@code cluster}, {@code ownership}, {@code coalesce} and {@code failover}.
 * {@code docs/design/README.md} has a line for every folder.
 *
 * <p>Start at {@link dev.weir.node.RequestPipeline}, which lists the stages of a request. {@link
 * dev.weir.node.NodeCore} holds all of the node's logic, and {@link dev.weir.node.Node} runs it on
 * a real machine. Only this package depends on all others. Code on the request path gets its
 * clocks, randomness and threads from a {@link dev.weir.node.config.NodePlatform}.
 */
@NullMarked
package dev.weir.node;

import org.jspecify.annotations.NullMarked;
