/**
 * Reports a node's start and stop to systemd.
 *
 * <p>Start at {@link dev.weir.node.systemd.SystemdNotifier}. Any thread may call it.
 */
@NullMarked
package dev.weir.node.systemd;

import org.jspecify.annotations.NullMarked;
