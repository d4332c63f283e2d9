package dev.weir.node.failover;

import java.util.List;

/**
 * The regions that can serve a node's requests.
 *
 * @param number the local region's number in session tokens, 0 to 7
 * @param probe probes the local database
 * @param remotes the remote regions in failover order
 */
public record FailoverTargets(
    RegionTarget local, int number, HealthProbe probe, List<RegionTarget> remotes) {

  public FailoverTargets {
    remotes = List.copyOf(remotes);
  }
}
