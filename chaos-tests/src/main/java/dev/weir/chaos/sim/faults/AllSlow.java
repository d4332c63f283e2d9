package dev.weir.chaos.sim.faults;

import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.sim.cluster.SimClient;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.database.DatabaseShape;
import dev.weir.chaos.workload.Crowd;
import dev.weir.node.NodeConfig;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * F37: adds the same latency to all databases, without reducing throughput. It would trigger
 * failover if any region were faster, but stays within the timeouts. Extra readers add traffic in
 * each region.
 */
final class AllSlow extends Trouble {

  private static final long PER_SECOND_AND_NODE = 8;

  private final Crowd crowd;
  private long asked;

  AllSlow(Stage stage, PlannedFault plan, Crowd crowd) {
    super(stage, plan);
    this.crowd = crowd;
  }

  @Override
  void start() {
    lag(nanos());
    ask();
  }

  /** The added latency: above {@code failover.local-limit} if the statement timeouts allow. */
  private long nanos() {
    NodeConfig config = stage.nodes().getFirst().config();
    DatabaseShape shape = stage.plan().database();
    long patience =
        Stream.of(
                shape.readTimeout(),
                shape.writeTimeout(),
                config.store().connection().requestTimeout())
            .mapToLong(Duration::toNanos)
            .min()
            .orElseThrow();
    return Math.min(config.failover().localLimit().toNanos() * 11 / 10, patience * 7 / 10);
  }

  private void lag(long nanos) {
    stage.database().replicas().forEach(replica -> replica.lag(nanos));
  }

  private void ask() {
    asked++;
    SimClient reader = any(stage.clients());
    crowd.looksFor(reader.client(), crowd.channel(random), random);
    later(1_000_000_000 / (PER_SECOND_AND_NODE * stage.nodes().size()), this::ask);
  }

  @Override
  void stop() {
    lag(0);
  }

  @Override
  public long fired() {
    return asked;
  }
}
