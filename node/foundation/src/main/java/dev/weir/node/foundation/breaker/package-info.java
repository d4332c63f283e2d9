/**
 * Resilience4j circuit breakers on the node's clock, and a limit on statements that wait for remote
 * regions. They are thread-safe, and start no thread.
 */
@NullMarked
package dev.weir.node.foundation.breaker;

import org.jspecify.annotations.NullMarked;
