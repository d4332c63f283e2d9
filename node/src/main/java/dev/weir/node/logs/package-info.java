/**
 * Sets up logging, as text or JSON.
 *
 * <p>Start at {@link dev.weir.node.logs.Logs}, which is called once at start-up. Only this package
 * uses Logback.
 */
@NullMarked
package dev.weir.node.logs;

import org.jspecify.annotations.NullMarked;
