package dev.weir.client;

import dev.weir.topology.NodeId;
import java.util.concurrent.Executor;

/**
 * Settings of a node's client for its peers. Immutable.
 *
 * @param self the local node, to which no connection is made
 * @param connecting connection settings; {@code timeout} is ignored
 * @param limits limits for all peers together; {@code tries} is ignored
 * @param callbacks completes the stages. With {@code Runnable::run}, callbacks run on the I/O
 *     thread or the calling thread and must not block
 */
public record PeersConfig(
    NodeId self,
    ClientConfig.Connecting connecting,
    ClientConfig.Limits limits,
    Executor callbacks) {

  /** Returns the defaults, which run callbacks directly on the event loop. */
  public static PeersConfig of(NodeId self) {
    return new PeersConfig(
        self, ClientConfig.Connecting.DEFAULT, ClientConfig.Limits.DEFAULT, Runnable::run);
  }

  /** Returns a copy with other connection settings. */
  public PeersConfig withConnecting(ClientConfig.Connecting connecting) {
    return new PeersConfig(self, connecting, limits, callbacks);
  }

  /** Returns a copy with other limits. */
  public PeersConfig withLimits(ClientConfig.Limits limits) {
    return new PeersConfig(self, connecting, limits, callbacks);
  }

  /** Returns a copy with another callback executor. */
  public PeersConfig withCallbacks(Executor callbacks) {
    return new PeersConfig(self, connecting, limits, callbacks);
  }
}
