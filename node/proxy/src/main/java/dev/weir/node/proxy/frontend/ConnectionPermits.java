package dev.weir.node.proxy.frontend;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Bounds the endpoint's connections. A connection takes its permit at STARTUP, because only that
 * frame tells a peer from a driver, and only a request can get an error that says why it is
 * refused. Peers have permits of their own, so a full node still serves as an owner and in a
 * failover. Thread-safe.
 *
 * @param <C> a connection
 */
public final class ConnectionPermits<C> {

  /**
   * With all drivers' permits taken, this many connections can still be on their way to STARTUP.
   */
  static final int SPARE = 512;

  private final int maxDrivers;
  private final int maxPeers;

  /** The connections without a permit, oldest first. */
  private final SequencedSet<C> starting = new LinkedHashSet<>();

  private final Set<C> drivers = new HashSet<>();
  private final Set<C> peers = new HashSet<>();

  public ConnectionPermits(int maxDrivers, int maxPeers) {
    this.maxDrivers = maxDrivers;
    this.maxPeers = maxPeers;
  }

  /**
   * Counts a new connection, and returns the one that has to close for it. That is the oldest one
   * without a permit, so that silent sockets keep no peer out.
   */
  public synchronized Optional<C> onAccepted(C connection) {
    starting.add(connection);
    boolean full = drivers.size() + starting.size() - SPARE > maxDrivers;
    return full ? Optional.of(starting.removeFirst()) : Optional.empty();
  }

  /** Returns whether the connection has a permit. A peer can use a driver's, if it has to. */
  public synchronized boolean tryTake(C connection, boolean peer) {
    boolean asPeer = peer && peers.size() < maxPeers;
    if ((asPeer || drivers.size() < maxDrivers) && starting.remove(connection)) {
      (asPeer ? peers : drivers).add(connection);
    }
    return drivers.contains(connection) || peers.contains(connection);
  }

  public synchronized void onEnded(C connection) {
    starting.remove(connection);
    drivers.remove(connection);
    peers.remove(connection);
  }

  /** The drivers' permits that are taken. */
  public synchronized int drivers() {
    return drivers.size();
  }

  public int maxDrivers() {
    return maxDrivers;
  }
}
