/** Resilience4j breakers on the clock of the node. They are thread-safe, and start no thread. */
@NullMarked
package dev.weir.node.foundation.breaker;

import org.jspecify.annotations.NullMarked;
