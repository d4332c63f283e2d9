package dev.weir.spring;

import dev.weir.client.ClientConfig;
import dev.weir.client.Elsewhere;
import dev.weir.topology.NodeAddress;
import java.util.List;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * Where the nodes are and how the client authenticates. A bean of this type replaces the properties
 * for contacts, regions, TLS and the token.
 */
public interface WeirConnectionDetails extends ConnectionDetails {

  /** Nodes of the local region, in order of preference. */
  List<NodeAddress> contacts();

  /** Remote regions in failover order; none by default. */
  default List<Elsewhere> regions() {
    return List.of();
  }

  /** TLS and credentials; none by default. */
  default ClientConfig.Security security() {
    return ClientConfig.Security.NONE;
  }
}
