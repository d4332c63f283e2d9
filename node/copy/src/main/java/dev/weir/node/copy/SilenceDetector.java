package dev.weir.node.copy;

import dev.weir.node.copy.state.Participant;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Finds the participants whose heartbeat has stopped. It compares no clocks of different nodes. Not
 * thread-safe.
 */
final class SilenceDetector {

  /** Above {@link Lease#TERM}, so that a cut-off node stops its work before others take it. */
  static final Duration GIVE_UP = Duration.ofSeconds(15);

  private record Beat(UUID incarnation, long number) {}

  private final Duration limit;
  private Map<Beat, Long> firstSeenNanos = new HashMap<>();

  SilenceDetector(Duration limit) {
    this.limit = limit;
  }

  /** Returns those that have been silent for the limit. */
  List<Participant> silent(List<Participant> open, long nowNanos) {
    Map<Beat, Long> before = firstSeenNanos;
    firstSeenNanos = new HashMap<>();
    open.forEach(each -> firstSeenNanos.put(beat(each), before.getOrDefault(beat(each), nowNanos)));
    return open.stream()
        .filter(each -> nowNanos - before.getOrDefault(beat(each), nowNanos) >= limit.toNanos())
        .toList();
  }

  /**
   * Restarts the timing of every participant's silence. Call it after the source has failed,
   * because that stops the heartbeats of healthy nodes too.
   */
  void reset() {
    firstSeenNanos.clear();
  }

  private static Beat beat(Participant participant) {
    return new Beat(participant.incarnation(), participant.heartbeat().number());
  }
}
