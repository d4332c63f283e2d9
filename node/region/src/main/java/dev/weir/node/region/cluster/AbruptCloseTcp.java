package dev.weir.node.region.cluster;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.protocols.TCP;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.TimeScheduler3;

/**
 * JGroups' TCP transport, which a member that has stopped reading cannot block. Broadcasts go
 * through {@link BroadcastQueues}, and no message announces a connection's close.
 *
 * <p>JGroups closes the connection to an excluded member while it installs the new view. If that
 * member has stopped reading, the announcement blocks on the full socket, and the view is never
 * installed. The announcement only serves the transport's own failure detection, which {@link
 * CrashDetector} replaces.
 */
final class AbruptCloseTcp extends TCP {

  private volatile Consumer<Address> onClosed = _ -> {};

  private final BroadcastQueues broadcasts =
      new BroadcastQueues((member, frame) -> send(member, frame, 0, frame.length));

  /**
   * Runs JGroups' timer on a platform thread. It fires about 15 times a second, and each sleep of a
   * virtual thread ends by waking two threads.
   */
  @Override
  public void init() throws Exception {
    timer = new TimeScheduler3(thread_pool, new DefaultThreadFactory("weir-jgroups", true), false);
    super.init();
  }

  @Override
  protected void sendUnicasts(List<PhysicalAddress> members, byte[] data, int offset, int length) {
    // The bundler reuses its buffer.
    byte[] frame = Arrays.copyOfRange(data, offset, offset + length);
    members.forEach(member -> broadcasts.send(member, frame));
  }

  @Override
  public void retainAll(Collection<Address> members) {
    broadcasts.retain(members);
    super.retainAll(members);
  }

  @Override
  public void connectionEstablished(Connection connection) {
    // JGroups announces nothing to a peer that is marked as having closed first.
    connection.setClosedGracefully(true);
  }

  /** {@code listener} gets the peer's physical address, and must not block. */
  void onConnectionClosed(Consumer<Address> listener) {
    onClosed = listener;
  }

  @Override
  public void connectionClosed(Connection connection) {
    onClosed.accept(connection.peerAddress());
  }

  boolean isConnectedTo(Address peer) {
    return srv.connectionEstablishedTo(peer);
  }

  /** Blocks until a connection is open. */
  void connectTo(Address peer) throws Exception {
    Connection connection = srv.getConnection(peer);
    if (!srv.running()) {
      srv.closeConnection(connection);
    }
  }
}
