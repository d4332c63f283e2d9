package dev.weir.node;

import dev.weir.node.admin.HeldView;
import dev.weir.node.admission.HeldPartition;
import dev.weir.node.admission.Port;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Maps held partitions to their form in the admin API and in telemetry. */
final class HeldViewMapper {

  private HeldViewMapper() {}

  /** Returns the views of one node's partitions. */
  static List<HeldView> of(String region, List<HeldPartition> partitions) {
    return HeldView.merge(partitions.stream().map(each -> view(region, each)));
  }

  private static HeldView view(String region, HeldPartition partition) {
    return new HeldView(
        region,
        partition.port() == Port.CQL,
        partition.name().table(),
        partition.name().key(),
        partition.writes(),
        partition.dryRun(),
        partition.ago().toMillis(),
        partition.waiting(),
        partition.held(),
        partition.refused(),
        partition.spared(),
        TimeUnit.MICROSECONDS.convert(partition.meanWait()),
        HeldView.callersOf(partition.callers()));
  }
}
