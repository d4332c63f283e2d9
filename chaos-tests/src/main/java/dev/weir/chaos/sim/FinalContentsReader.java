package dev.weir.chaos.sim;

import dev.weir.chaos.evidence.FinalContents;
import dev.weir.chaos.evidence.InvariantBreach;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.sim.cluster.SimClient;
import dev.weir.chaos.sim.cluster.SimCluster;
import dev.weir.client.WeirClient;
import dev.weir.messages.ReadLevel;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.List;

/**
 * Reads all channels after the load has ended. Each region is read alone first, because the final
 * read of all regions repairs differences.
 */
final class FinalContentsReader {

  private final SimCluster cluster;
  private final int channels;
  private final Observations observations;
  private final List<InvariantBreach> breaches;

  FinalContentsReader(
      SimCluster cluster, int channels, Observations observations, List<InvariantBreach> breaches) {
    this.cluster = cluster;
    this.channels = channels;
    this.observations = observations;
    this.breaches = breaches;
  }

  /**
   * Runs the simulation until all channels are read.
   *
   * @param longest the time limit for each region, and for the read of all regions
   */
  void begin(ChannelId first, Duration longest) {
    for (int region = 0; region < cluster.plan().regions(); region++) {
      int home = region;
      cluster.clients().stream()
          .filter(client -> client.region() == home)
          .map(SimClient::client)
          .findFirst()
          .ifPresent(client -> read(client, ReadLevel.SESSION, home, first, longest));
    }
    WeirClient any = cluster.clients().getFirst().client();
    read(any, ReadLevel.STRONG, FinalContents.EVERY_REGION, first, longest);
  }

  private void read(
      WeirClient client, ReadLevel level, int region, ChannelId first, Duration longest) {
    int[] left = {channels};
    for (int number = 0; number < channels; number++) {
      new ChannelScan(
              client,
              level,
              region,
              finalContents -> {
                left[0]--;
                observations.swept(finalContents);
              },
              why -> {
                left[0]--;
                breaches.add(new InvariantBreach("I12", "cannot be read in the end: " + why));
              })
          .begin(new ChannelId(first.value() + number), number);
    }
    if (!cluster
        .events()
        .runUntil(() -> left[0] == 0, cluster.events().nanos() + longest.toNanos())) {
      breaches.add(
          new InvariantBreach(
              "I12", "%d channels are still being read in the end".formatted(left[0])));
    }
  }
}
