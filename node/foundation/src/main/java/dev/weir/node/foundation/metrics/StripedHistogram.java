package dev.weir.node.foundation.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.distribution.TimeWindowMax;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Exports a histogram with the {@link LatencyBuckets}. Micrometer's timer reads the clock twice for
 * each value, and all threads write to its one array. Here each thread counts for itself, and a
 * scrape sums. Thread-safe.
 */
public final class StripedHistogram {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long[] LIMITS =
      LatencyBuckets.LIMITS.stream().mapToLong(Duration::toNanos).toArray();

  /** A maximum stays for two to three minutes after the first scrape that shows it. */
  private static final int MAX_MINUTES = 3;

  private final Metric metric;
  private final MeterRegistry registry;
  private final Map<List<String>, Series> series = new ConcurrentHashMap<>();

  /** Registers the metric. A registry for anything but Prometheus gets only the maximum. */
  public StripedHistogram(Metric metric, MeterRegistry registry) {
    this.metric = metric;
    this.registry = registry;
    if (registry instanceof PrometheusMeterRegistry prometheus) {
      prometheus.getPrometheusRegistry().register((Collector) this::collect);
    }
  }

  /** Returns the series with these label values. Code on the request path keeps the result. */
  public Series series(String... values) {
    return series.computeIfAbsent(List.of(values), _ -> new Series(values));
  }

  private HistogramSnapshot collect() {
    HistogramSnapshot.Builder snapshot =
        HistogramSnapshot.builder().name(metric.exportedName()).help(metric.help());
    series.values().forEach(each -> snapshot.dataPoint(each.collect()));
    return snapshot.build();
  }

  /** The durations with one set of label values. */
  public final class Series {
    private final LongAdder[] buckets =
        Stream.generate(LongAdder::new).limit(LIMITS.length + 1L).toArray(LongAdder[]::new);
    private final DoubleAdder sumNanos = new DoubleAdder();
    private final AtomicLong unreadMaxNanos = new AtomicLong();
    private final TimeWindowMax max =
        new TimeWindowMax(registry.config().clock(), Duration.ofMinutes(1).toMillis(), MAX_MINUTES);
    private final Labels labels;

    private Series(String... values) {
      Gauge gauge =
          new Metric(
                  metric.name() + ".seconds.max", Metric.Type.GAUGE, metric.labels(), metric.help())
              .gauge(registry, this::maxSeconds, values);
      // The registry has added its common labels to those of the gauge.
      List<Tag> tags = gauge.getId().getTags();
      labels =
          Labels.of(
              tags.stream().map(Tag::getKey).toList(), tags.stream().map(Tag::getValue).toList());
    }

    public void add(long nanos) {
      int bucket = 0;
      while (bucket < LIMITS.length && nanos > LIMITS[bucket]) {
        bucket++;
      }
      buckets[bucket].increment();
      sumNanos.add((double) Math.max(0, nanos));
      if (nanos > unreadMaxNanos.get()) {
        unreadMaxNanos.accumulateAndGet(nanos, Math::max);
      }
    }

    private double maxSeconds() {
      max.record((double) unreadMaxNanos.getAndSet(0), TimeUnit.NANOSECONDS);
      return max.poll(TimeUnit.SECONDS);
    }

    private HistogramSnapshot.HistogramDataPointSnapshot collect() {
      ClassicHistogramBuckets.Builder counts = ClassicHistogramBuckets.builder();
      for (int i = 0; i < buckets.length; i++) {
        counts.bucket(
            i < LIMITS.length ? LIMITS[i] / NANOS_PER_SECOND : Double.POSITIVE_INFINITY,
            buckets[i].sum());
      }
      return HistogramSnapshot.HistogramDataPointSnapshot.builder()
          .labels(labels)
          .classicHistogramBuckets(counts.build())
          .sum(sumNanos.sum() / NANOS_PER_SECOND)
          .build();
    }
  }
}
