package dev.weir.node.cli;

import dev.weir.client.ClientConfig;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.List;

/** Connects to nodes. */
@FunctionalInterface
public interface CliClientFactory {

  /**
   * Connects to the first contact that answers. Blocking.
   *
   * @param timeout limits each request; clamped to 1–5 s, it also limits connecting
   * @param security TLS settings and credentials
   * @throws WeirException if no contact answers
   */
  CliClient connect(List<NodeAddress> contacts, Duration timeout, ClientConfig.Security security);
}
