package dev.weir.node.failover;

import java.util.List;

/**
 * The regions that can serve a node's requests.
 *
 * @param number the local region's number in session tokens, 0 to 7
 * @param probe probes the local database
 * @param peers the remote regions in failover order
 */
public record Regions(Target home, int number, Probe probe, List<Target> peers) {

  public Regions {
    peers = List.copyOf(peers);
  }
}
