/**
 * Real Weir nodes for JUnit tests.
 *
 * <p>Start at {@link dev.weir.test.WeirServer}. Only {@code NodeHost} and {@code HostedRegions} run
 * in the child JVM, and only they may use the node's classes.
 *
 * <p>Thread rule: any thread may call, and calls block.
 */
@NullMarked
package dev.weir.test;

import org.jspecify.annotations.NullMarked;
