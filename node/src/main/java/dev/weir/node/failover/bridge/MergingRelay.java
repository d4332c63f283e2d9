package dev.weir.node.failover.bridge;

import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.relay.RELAY3;
import org.jgroups.protocols.relay.SiteAddress;
import org.jgroups.protocols.relay.SiteAddress.Type;

/**
 * Adapts RELAY3, JGroups' protocol between sites (regions), so that a region's nodes rejoin after a
 * network partition. RELAY3 drops unicasts to nodes of its own site that are outside its view. The
 * request to merge two views is such a unicast, so a split would never end.
 */
final class MergingRelay extends RELAY3 {

  MergingRelay() {
    // Keeps RELAY3's protocol id, so that nodes of other versions understand it.
    setId(ClassConfigurator.getProtocolId(RELAY3.class));
  }

  @Override
  public Object down(Message message) {
    return isForAnotherView(message) ? down_prot.down(message) : super.down(message);
  }

  /**
   * Whether this node relays for its region. RELAY3's own method keeps returning true after a merge
   * has given that role to another node.
   */
  @Override
  public boolean isSiteMaster() {
    return is_site_master;
  }

  private boolean isForAnotherView(Message message) {
    View current = view;
    return current != null
        && message.dest() instanceof SiteAddress node
        && node.type() == Type.UNICAST
        && sameSite(node)
        && !current.containsMember(node);
  }
}
