/**
 * The thin client: talks to nodes, needs nothing but {@code java.base}.
 *
 * <p>Start at {@link dev.weir.client.WeirClient}, or for nodes among themselves at {@link
 * dev.weir.client.Peers}, for nodes towards another region at {@link dev.weir.client.RegionLink};
 * the {@link dev.weir.client.ClientCore} is the same. A request becomes an {@link
 * dev.weir.client.PendingRequest}, which the {@link dev.weir.client.RequestDispatcher} hands to the
 * {@link dev.weir.client.NodeConnection} that the {@link dev.weir.client.ConnectionSelector} names;
 * the {@link dev.weir.client.Dialer} sees to it that there is one, to any of the {@link
 * dev.weir.client.EndpointSet}. The {@link dev.weir.client.FailureDetector} tells which connection
 * is silent.
 *
 * <p>All this is there for each region that a client knows, as a {@link
 * dev.weir.client.RegionPool}; {@link dev.weir.client.RegionPools} picks one for each request by
 * the rules of {@link dev.weir.client.RegionSelector}.
 *
 * <p>Users ask through a {@link dev.weir.client.Session}, which sees to it that what they read only
 * moves forward; the rules are in {@link dev.weir.client.SessionTokenStore}.
 *
 * <p>Time, chance, sockets and the thread are those of a {@link dev.weir.client.Ground}: the {@link
 * dev.weir.client.SystemPlatform} in production, another one in a simulation.
 *
 * <p>What is encrypted goes through a {@link dev.weir.client.TlsPlatform}, which stands on another
 * one: nothing above it knows, and nothing that is sent in the clear pays for it.
 *
 * <p>Thread rule: whoever asks encodes the request; all else happens in turns of the one {@link
 * dev.weir.client.EventLoop}, one at a time; outcomes are completed on the configured executor.
 * Only what is named Machine… knows the system's clock, threads and sockets.
 */
@NullMarked
package dev.weir.client;

import org.jspecify.annotations.NullMarked;
