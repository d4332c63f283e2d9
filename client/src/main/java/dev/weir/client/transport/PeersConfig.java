package dev.weir.client.transport;

import dev.weir.topology.NodeId;
import java.util.concurrent.Executor;

/**
 * Settings of a node's client for its peers. Immutable.
 *
 * @param self the local node, to which no connection is made
 * @param limits limits for all peers together; {@code tries} is ignored
 * @param callbacks completes the stages. With {@code Runnable::run}, callbacks run on the I/O
 *     thread or the calling thread and must not block
 */
public record PeersConfig(NodeId self, Timing timing, RequestLimits limits, Executor callbacks) {

  /** Returns the defaults, which run callbacks directly on the event loop. */
  public static PeersConfig of(NodeId self) {
    return new PeersConfig(self, Timing.DEFAULT, RequestLimits.DEFAULT, Runnable::run);
  }

  /** Returns a copy with other connection settings. */
  public PeersConfig withTiming(Timing timing) {
    return new PeersConfig(self, timing, limits, callbacks);
  }

  /** Returns a copy with other limits. */
  public PeersConfig withLimits(RequestLimits limits) {
    return new PeersConfig(self, timing, limits, callbacks);
  }

  /** Returns a copy with another callback executor. */
  public PeersConfig withCallbacks(Executor callbacks) {
    return new PeersConfig(self, timing, limits, callbacks);
  }
}
