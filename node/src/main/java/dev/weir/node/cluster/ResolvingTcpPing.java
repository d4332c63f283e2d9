package dev.weir.node.cluster;

import java.util.List;
import org.jgroups.Address;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCPPING;
import org.jgroups.util.Responses;

/**
 * A TCPPING that resolves its host names at each discovery. TCPPING itself resolves them once, and
 * never finds a member whose name was unknown at that moment.
 */
final class ResolvingTcpPing extends TCPPING {

  private final MemberAddressResolver names;

  ResolvingTcpPing(MemberAddressResolver names) {
    this.names = names;
    this.initial_hosts_set_programmatically = true;
    // Keeps TCPPING's protocol id, so that members of other versions understand it.
    setId(ClassConfigurator.getProtocolId(TCPPING.class));
  }

  /** Blocks for {@link MemberAddressResolver#LOOKUP_WAIT} at most. */
  @Override
  public void findMembers(List<Address> members, boolean initial, Responses responses) {
    initial_hosts = names.addresses();
    super.findMembers(members, initial, responses);
  }
}
