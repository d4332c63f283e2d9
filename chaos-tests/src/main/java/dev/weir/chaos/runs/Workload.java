package dev.weir.chaos.runs;

import dev.weir.chaos.workload.Habits;
import dev.weir.chaos.workload.Quirks;
import dev.weir.chaos.workload.Taste;
import java.time.Duration;

/** The traffic pattern of a run. */
public enum Workload {
  /** Most operations target one channel. */
  HOT(new Taste(0.25, 0.8), 12),
  /** Operations are spread over all channels. */
  UNIFORM(Taste.USUAL, 30),
  /** Most operations are writes. */
  WRITE_HEAVY(new Taste(0.7, 0.1), 12);

  private static final Quirks QUIRKS = new Quirks(0.02, 0.1, 0.02, 0.1);

  private final Taste taste;
  private final int channels;

  Workload(Taste taste, int channels) {
    this.taste = taste;
    this.channels = channels;
  }

  int channels() {
    return channels;
  }

  Habits habits() {
    return new Habits(0.02, true, 0.03, 0.1, 0.02, Duration.ZERO, QUIRKS, taste);
  }
}
