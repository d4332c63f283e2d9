package dev.weir.node.foundation.config;

import dev.weir.topology.NodeAddress;

/**
 * Parses addresses that are either {@code HOST:PORT} or {@code dns:NAME[:PORT]}. The second form
 * stands for all addresses of the name.
 */
public final class DnsNames {

  private static final String PREFIX = "dns:";

  private DnsNames() {}

  /** Parses either form. {@code dns:NAME} without a port gets {@code ownPort}. */
  public static NodeAddress parse(String text, int ownPort) {
    String name = text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : "";
    if (name.isEmpty() || name.chars().allMatch(Character::isDigit)) {
      // "dns:7400" is a host named dns.
      return NodeAddress.parse(text);
    }
    return name.indexOf(':') < 0 ? new NodeAddress(name, ownPort) : NodeAddress.parse(name);
  }

  /** Parses {@code HOST[:PORT]}, with an IPv6 address in brackets. */
  public static NodeAddress withDefaultPort(String text, int port) {
    boolean hasPort = text.contains(":") && !text.endsWith("]");
    return NodeAddress.parse(hasPort ? text : text + ":" + port);
  }
}
