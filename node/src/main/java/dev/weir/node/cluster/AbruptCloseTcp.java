package dev.weir.node.cluster;

import org.jgroups.blocks.cs.Connection;
import org.jgroups.protocols.TCP;

/**
 * JGroups' TCP transport, without the message that announces a connection's close.
 *
 * <p>JGroups closes the connection to an excluded member while it installs the new view. If that
 * member has stopped reading, the announcement blocks on the full socket, and the view is never
 * installed. The announcement only serves the transport's own failure detection, which is off.
 */
final class AbruptCloseTcp extends TCP {

  @Override
  public void connectionEstablished(Connection connection) {
    // JGroups announces nothing to a peer that is marked as having closed first.
    connection.setClosedGracefully(true);
  }
}
