/**
 * Carries requests to nodes, for applications and for nodes. The module does not export this
 * package.
 *
 * <p>Nodes use {@link dev.weir.client.transport.Peers} within their region, and {@link
 * dev.weir.client.transport.RegionLink} for remote regions. A request passes through:
 *
 * <ol>
 *   <li>{@code RequestDispatcher.submit} encodes it, and enforces the limit and the deadline.
 *   <li>{@code RequestRouter.route} picks the region, and retries.
 *   <li>{@code NodeRouter.select} picks a node from that region's {@code ConnectionPool}.
 *   <li>{@code NodeConnection.send} writes it to a {@code FramedSocket}. The response returns
 *       through the {@code onResponse} methods.
 * </ol>
 *
 * <p>Clocks, randomness, sockets and the I/O thread come from a platform, {@link
 * dev.weir.client.transport.Ground}. Only the {@code System…} classes use the real ones, so a
 * simulator can replace them. {@code TlsPlatform} adds TLS underneath all other classes.
 *
 * <p>Threads: the caller encodes the request and takes an in-flight permit. Everything after that
 * runs serially on the {@code EventLoop}. Results complete on the configured executor.
 */
@NullMarked
package dev.weir.client.transport;

import org.jspecify.annotations.NullMarked;
