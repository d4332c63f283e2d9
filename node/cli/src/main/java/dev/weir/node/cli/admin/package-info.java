/**
 * The commands that call a node's admin port, such as {@code status}, {@code region} and {@code
 * copy}.
 *
 * <p>Start at {@code AdminClient}, which they all use. They run on the main thread.
 */
@NullMarked
package dev.weir.node.cli.admin;

import org.jspecify.annotations.NullMarked;
