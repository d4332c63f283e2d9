/**
 * The Weir client. It needs only {@code java.base}.
 *
 * <p>Applications start at {@link dev.weir.client.WeirClient}. Nodes use {@link
 * dev.weir.client.Peers} within their region and {@link dev.weir.client.RegionLink} for remote
 * regions; both enter at step 3. A request passes through:
 *
 * <ol>
 *   <li>{@code Channel} builds the request, and {@code Session} adds its tokens.
 *   <li>{@code WeirClient} hands page reads to the {@code CursorReader}, which adds late messages.
 *   <li>{@code RequestDispatcher.submit} encodes it, and enforces the limit and the deadline.
 *   <li>{@code RequestRouter.route} picks the region, and retries.
 *   <li>{@code NodeRouter.select} picks a node from that region's {@code ConnectionPool}.
 *   <li>{@code NodeConnection.send} writes it to a {@code FramedSocket}. The response returns
 *       through the {@code onResponse} methods.
 * </ol>
 *
 * <p>Clocks, randomness, sockets and the I/O thread come from a platform, {@link
 * dev.weir.client.Ground}. Only the {@code System…} classes use the real ones, so a simulator can
 * replace them. {@code TlsPlatform} adds TLS underneath all other classes.
 *
 * <p>Threads: the caller encodes the request and takes an in-flight permit. Everything after that
 * runs serially on the {@code EventLoop}. Results complete on the configured executor.
 */
@NullMarked
package dev.weir.client;

import org.jspecify.annotations.NullMarked;
