package dev.weir.topology;

/**
 * A Weir node and the address at which clients and peers reach it.
 *
 * @param address must have a nonzero port
 */
public record Member(NodeId node, NodeAddress address) {

  public Member {
    if (address.port() == 0) {
      throw new IllegalArgumentException("member %s has no port".formatted(node));
    }
  }

  @Override
  public String toString() {
    return node + " at " + address;
  }
}
