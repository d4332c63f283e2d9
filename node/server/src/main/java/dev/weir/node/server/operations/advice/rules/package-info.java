/**
 * Turns the deployment's snapshots into the list of advice.
 *
 * <p>Start at {@link dev.weir.node.server.operations.advice.rules.Advisor}. Most rules are
 * functions of one snapshot, and {@code Debouncer} keeps their results from flapping. One thread
 * updates the advisor; any thread may read it.
 */
@NullMarked
package dev.weir.node.server.operations.advice.rules;

import org.jspecify.annotations.NullMarked;
