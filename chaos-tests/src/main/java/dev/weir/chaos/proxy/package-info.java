/**
 * A TCP proxy with Toxiproxy's faults, under the same names, and a few more.
 *
 * <p>Start at {@link dev.weir.chaos.proxy.TcpProxy}; {@link dev.weir.chaos.proxy.Toxic} lists the
 * faults. Each direction of a connection has two virtual threads with a bounded queue between them.
 *
 * <pre>
 *   client ── receive ── chunks ── forward ── server      UPSTREAM
 *   client ── forward ── chunks ── receive ── server      DOWNSTREAM
 * </pre>
 */
@NullMarked
package dev.weir.chaos.proxy;

import org.jspecify.annotations.NullMarked;
