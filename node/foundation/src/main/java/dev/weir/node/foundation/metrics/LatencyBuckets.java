package dev.weir.node.foundation.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Gives every timer the same buckets, including the timers of libraries. Histograms of all nodes
 * can then be summed, and an alert can compare with a limit exactly.
 */
public final class LatencyBuckets implements MeterFilter {

  /** The inclusive upper limits, ascending from 1 ms to 5 s. */
  public static final List<Duration> LIMITS =
      LongStream.of(1_000, 10_000, 100_000, 1_000_000)
          .flatMap(micros -> LongStream.of(micros, micros * 5 / 2, micros * 5))
          .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
          .toList();

  @Override
  public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
    if (id.getType() != Meter.Type.TIMER) {
      return config;
    }
    return DistributionStatisticConfig.builder()
        .percentilesHistogram(false)
        .serviceLevelObjectives(LIMITS.stream().mapToDouble(Duration::toNanos).toArray())
        .build()
        .merge(config);
  }
}
