/**
 * Runs the servers of both test kits in child JVMs, from jars that are nested in the kits. Not an
 * API, except for the methods that the servers inherit from {@code ServerExtension}.
 *
 * <p>Start at {@link dev.weir.test.launcher.ChildJvm}. A child process keeps the servers'
 * libraries, logging and Java version apart from the user's.
 *
 * <p>Thread rule: any thread may call, and calls block. One daemon thread reads each child's
 * output.
 */
@NullMarked
package dev.weir.test.launcher;

import org.jspecify.annotations.NullMarked;
