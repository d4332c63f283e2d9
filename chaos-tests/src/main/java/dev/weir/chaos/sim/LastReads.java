package dev.weir.chaos.sim;

import dev.weir.chaos.evidence.Breach;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Sweep;
import dev.weir.chaos.sim.cluster.SimClient;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.client.WeirClient;
import dev.weir.messages.ReadLevel;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.List;

/**
 * Reads all channels after the load has ended. Each region is read alone first, because the final
 * read of all regions repairs differences.
 */
final class LastReads {

  private final Stage stage;
  private final int channels;
  private final Observations observations;
  private final List<Breach> breaches;

  LastReads(Stage stage, int channels, Observations observations, List<Breach> breaches) {
    this.stage = stage;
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
    for (int region = 0; region < stage.plan().regions(); region++) {
      int home = region;
      stage.clients().stream()
          .filter(client -> client.region() == home)
          .map(SimClient::client)
          .findFirst()
          .ifPresent(client -> read(client, ReadLevel.SESSION, home, first, longest));
    }
    WeirClient any = stage.clients().getFirst().client();
    read(any, ReadLevel.STRONG, Sweep.EVERY_REGION, first, longest);
  }

  private void read(
      WeirClient client, ReadLevel level, int region, ChannelId first, Duration longest) {
    int[] left = {channels};
    for (int number = 0; number < channels; number++) {
      new FinalSweep(
              client,
              level,
              region,
              sweep -> {
                left[0]--;
                observations.swept(sweep);
              },
              why -> {
                left[0]--;
                breaches.add(new Breach("I12", "cannot be read in the end: " + why));
              })
          .begin(new ChannelId(first.value() + number), number);
    }
    if (!stage.agenda().runUntil(() -> left[0] == 0, stage.agenda().nanos() + longest.toNanos())) {
      breaches.add(
          new Breach("I12", "%d channels are still being read in the end".formatted(left[0])));
    }
  }
}
