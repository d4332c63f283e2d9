package dev.weir.chaos.drill;

import dev.weir.chaos.cluster.AdminPort;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.drill.injectors.Hands;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.Target;
import java.util.List;

/**
 * The specification, cluster and fault injector of one drill run.
 *
 * @param sites all regions, in failover order
 * @param firstChannel the first of the channels reserved for the drill
 */
record Scene(DrillSpec spec, List<Site> sites, AdminPort port, Hands hands, long firstChannel) {

  Scene {
    sites = List.copyOf(sites);
  }

  List<Target> targets() {
    return sites.stream().map(Site::target).toList();
  }

  /** Returns the region that gets the fault. */
  Site harmed() {
    return sites.stream()
        .filter(site -> site.name().equals(spec.scope().region()))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the regions that take over. */
  List<Site> others() {
    return sites.stream().filter(site -> !site.name().equals(spec.scope().region())).toList();
  }

  List<NodePlan> nodes() {
    return sites.stream().flatMap(site -> site.nodes().stream()).toList();
  }
}
