package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.CpuQuota;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.nemesis.TwoRegions;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Faults caused by load: misdirected clients, a hot channel and overload. */
final class Rush {

  private Rush() {}

  /** The increase of a counter across all nodes, allowing for restarts. */
  private static final class Growth {

    private final String series;
    private final Map<NodePlan, Double> before = new HashMap<>();

    Growth(Scene scene, String series) {
      this.series = series;
      scene.regions().nodes().forEach(node -> before.put(node, NodeMetrics.of(node).sum(series)));
    }

    double now() {
      double sum = 0;
      for (Map.Entry<NodePlan, Double> each : before.entrySet()) {
        double now = NodeMetrics.of(each.getKey()).sum(series);
        sum += now < each.getValue() ? now : now - each.getValue();
      }
      return sum;
    }
  }

  /** F26: new clients have no range table, one live contact point and one dead one. */
  static final class LostClient extends Harm {

    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int READS = 20;
    private static final int NOBODY = 1;

    private @Nullable Growth sentOn;

    LostClient(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      sentOn = new Growth(scene, "weir_route_requests_total{way=\"sent_on\"}");
      again(PAUSE, this::come);
    }

    private void come() {
      NodePlan node = any(scene.regions().nodes());
      NodeAddress dead = new NodeAddress(node.listen().host(), NOBODY);
      ClientConfig config =
          ClientConfig.of(List.of(dead, node.listen())).withTimeout(TwoRegions.TIMEOUT);
      try (WeirClient client = WeirClient.connect(config)) {
        for (int i = 0; i < READS; i++) {
          client.channel(scene.crowd().channel(random)).latest(1);
        }
      } catch (WeirException e) {
        broke("I19", "who knew a node and a dead one was not answered: " + e.getMessage());
      }
    }

    @Override
    void look() {
      double more = sentOn == null ? 0 : sentOn.now();
      saw("clients ask the wrong node", more > 0, "%.0f requests were sent on".formatted(more));
    }

    @Override
    void heal() {
      rest();
    }
  }

  /** F27: sends bursts of reads to one channel. */
  static final class Storm extends Harm {

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int AT_ONCE = 200;
    private static final double SHARE = 0.5;

    private final ChannelId channel;
    private @Nullable Growth joined;
    private long asked;

    Storm(Scene scene, PlannedFault plan) {
      super(scene, plan);
      this.channel = scene.crowd().channel(random);
    }

    @Override
    public Optional<ChannelId> hotChannel() {
      return Optional.of(channel);
    }

    @Override
    void inject() {
      joined = new Growth(scene, "weir_flight_reads_total{role=\"followed\"");
      asked = scene.crowd().asked();
      again(
          PAUSE,
          () -> {
            for (int i = 0; i < AT_ONCE; i++) {
              scene.crowd().reads(scene.client(), channel);
            }
          });
    }

    @Override
    void look() {
      long reads = scene.crowd().asked() - asked;
      double shared = joined == null ? 0 : joined.now();
      saw(
          "storm on " + channel,
          shared > SHARE * reads,
          "%d reads, of which %.0f joined another's flight".formatted(reads, shared));
    }

    @Override
    void heal() {
      rest();
    }
  }

  /** F28: limits the database's CPU and sends reads that cannot be coalesced. */
  static final class Overload extends Harm {

    private static final double PROCESSOR = 0.1;
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int AT_ONCE = 10;

    private @Nullable Growth refused;
    private long refusedHere;
    private @Nullable CpuQuota quota;

    Overload(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      refused = new Growth(scene, "weir_work_refused_total");
      refusedHere = scene.crowd().refused();
      quota = scene.cluster().limitDatabase(scene.eu(), PROCESSOR);
      again(
          PAUSE,
          () -> {
            for (int i = 0; i < AT_ONCE; i++) {
              scene.crowd().looksFor(scene.client(), scene.crowd().channel(random), random);
            }
          });
    }

    @Override
    void look() {
      double more = refused == null ? 0 : refused.now();
      saw(
          "more is asked than can be done",
          more > 0,
          "%.0f requests refused by nodes, %d told so"
              .formatted(more, scene.crowd().refused() - refusedHere));
    }

    @Override
    void heal() {
      rest();
      if (quota != null) {
        quota.close();
        quota = null;
      }
    }
  }
}
