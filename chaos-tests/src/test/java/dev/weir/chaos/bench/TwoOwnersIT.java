package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.Delete;
import dev.weir.messages.Edit;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes of one region do not know each other, so each owns all ranges. Answers must still be
 * correct. The only cost is that reads at different nodes need separate queries.
 */
@Tag("long")
@Tag("chaos")
class TwoOwnersIT {

  /** Below the ephemeral port range. */
  private static final int BASE_PORT = 23_000 + (int) (ProcessHandle.current().pid() % 500) * 4;

  private static final String DATABASE = "127.7.0." + (1 + ProcessHandle.current().pid() % 250);
  private static final ChannelId CHANNEL = new ChannelId(42);
  private static final int STEPS = 400;

  private long seenMicros;

  @Test
  void everyWrite_isSeenThroughBoth_atOnce(@TempDir Path directory) throws Exception {
    RegionPlan region =
        RegionUnderLoad.plan(2, BASE_PORT, DATABASE)
            .with(Map.of("cluster.discovery", "none", "cluster.members", ""));
    try (LocalCluster cluster =
            LocalCluster.start(List.of(region), ClusterTuning.SMALL, directory, step -> {});
        SingleNodeClient one = new SingleNodeClient(region.nodes().get(0).listen());
        SingleNodeClient other = new SingleNodeClient(region.nodes().get(1).listen())) {
      for (NodePlan node : region.nodes()) {
        Eventually.await(
            node.id() + " to own everything",
            () -> NodeMetrics.of(node).owned() == 4_096,
            System::nanoTime);
      }
      long before = databaseReads(region);
      long reads = writeAndCompare(List.of(one, other));
      long queries = databaseReads(region) - before;
      assertThat(queries).as("none met another").isEqualTo(reads);
    }
  }

  /** Writes through either node and reads through both. Returns the number of reads. */
  private long writeAndCompare(List<SingleNodeClient> nodes) throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    Map<MessageId, Message> expected = new TreeMap<>();
    long reads = 0;
    for (int step = 0; step < STEPS; step++) {
      reads += write(nodes.get(random.nextInt(2)), random, step, expected);
      List<Message> newest = new ArrayList<>(expected.values()).reversed();
      List<Message> page = newest.subList(0, Math.min(20, newest.size()));
      for (SingleNodeClient node : nodes) {
        assertThat(node.ask(new History(CHANNEL, Slice.newest(), 20)).messages()).isEqualTo(page);
        reads++;
      }
    }
    for (Message message : expected.values()) {
      assertThat(nodes.get(0).ask(new Get(CHANNEL, message.id())).message()).contains(message);
      reads++;
    }
    return reads;
  }

  /** Returns the number of reads. */
  private long write(
      SingleNodeClient node, SplittableRandom random, int step, Map<MessageId, Message> expected)
      throws Exception {
    int kind = random.nextInt(4);
    Optional<Message> some =
        expected.isEmpty()
            ? Optional.empty()
            : expected.values().stream().skip(random.nextInt(expected.size())).findFirst();
    // A new id is later than every earlier write, and so is the end of its millisecond.
    MessageId name = node.name(seenMicros);
    long at = name.unixMicros() + 999;
    seenMicros = at;
    if (kind == 0 && some.isPresent()) {
      node.ask(new Delete(CHANNEL, some.get().id(), at));
      expected.remove(some.get().id());
    } else if (kind == 1 && some.isPresent()) {
      Body body = Body.of("edit " + step);
      node.ask(new Edit(CHANNEL, some.get().id(), body, at));
      Message found = node.ask(new Get(CHANNEL, some.get().id())).message().orElseThrow();
      assertThat(found.body()).isEqualTo(body);
      expected.put(found.id(), found);
      return 1;
    } else {
      node.ask(new Append(CHANNEL, name, step, Body.of("message " + step)));
      expected.put(name, Message.created(name, step, Body.of("message " + step)));
    }
    return 0;
  }

  private static long databaseReads(RegionPlan region) {
    return region.nodes().stream()
        .mapToLong(node -> (long) NodeMetrics.of(node).value("weir_reads_total{at=\"database\"}"))
        .sum();
  }
}
