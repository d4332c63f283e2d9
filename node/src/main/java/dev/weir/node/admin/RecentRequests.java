package dev.weir.node.admin;

import dev.weir.messages.Ticker;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Computes the rate, errors and latency of the last seconds. It subtracts two readings of the
 * {@link RequestMetrics} timers, so it adds no cost to requests. Thread-safe.
 */
public final class RecentRequests {

  /** How often to call {@link #sample}. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final int SAMPLES = 5;

  /**
   * Totals since the node started.
   *
   * @param within cumulative request counts by bucket bound in nanoseconds
   * @param maxNanos the slowest request of the last minutes
   */
  private record Totals(
      long nanos, Map<String, Long> outcomes, Map<Double, Double> within, double maxNanos) {}

  private final PrometheusMeterRegistry registry;
  private final Ticker ticker;
  private final Deque<Totals> samples = new ArrayDeque<>();

  /**
   * Takes the first sample. Needs a Prometheus registry, because only its histograms never reset.
   */
  public RecentRequests(PrometheusMeterRegistry registry, Ticker ticker) {
    this.registry = registry;
    this.ticker = ticker;
    samples.add(read());
  }

  /** Advances the window. */
  public synchronized void sample() {
    samples.add(read());
    if (samples.size() > SAMPLES) {
      samples.remove();
    }
  }

  /** Returns the traffic since the oldest sample. */
  public synchronized TrafficView view() {
    Totals then = samples.element();
    Totals now = read();
    long requests = 0;
    List<TrafficView.Errors> errors = new ArrayList<>();
    for (Map.Entry<String, Long> outcome : now.outcomes().entrySet()) {
      long count = outcome.getValue() - then.outcomes().getOrDefault(outcome.getKey(), 0L);
      requests += count;
      if (count > 0 && !outcome.getKey().equals(RequestMetrics.OK)) {
        errors.add(new TrafficView.Errors(outcome.getKey().toUpperCase(Locale.ROOT), count));
      }
    }
    return new TrafficView(
        TimeUnit.NANOSECONDS.toMillis(now.nanos() - then.nanos()),
        requests,
        errors,
        requests == 0 ? 0 : (long) Math.ceil(p99Nanos(then, now, requests) / 1_000));
  }

  /** Interpolates within the bucket, as Prometheus does, but never beyond the slowest request. */
  private static double p99Nanos(Totals then, Totals now, long requests) {
    double rank = 99.0 * requests / 100;
    double lower = 0;
    double below = 0;
    for (Map.Entry<Double, Double> bucket : now.within().entrySet()) {
      double within = bucket.getValue() - then.within().getOrDefault(bucket.getKey(), 0.0);
      if (within >= rank) {
        double upper = Math.clamp(now.maxNanos(), lower, bucket.getKey());
        return lower + (upper - lower) * (rank - below) / (within - below);
      }
      lower = bucket.getKey();
      below = within;
    }
    return now.maxNanos();
  }

  private Totals read() {
    Map<String, Long> outcomes = new TreeMap<>();
    Map<Double, Double> within = new TreeMap<>();
    double maxNanos = 0;
    for (Timer timer : registry.find(RequestMetrics.REQUESTS.name()).timers()) {
      HistogramSnapshot snapshot = timer.takeSnapshot();
      outcomes.merge(
          Objects.requireNonNull(timer.getId().getTag(RequestMetrics.OUTCOME)),
          snapshot.count(),
          Long::sum);
      for (CountAtBucket bucket : snapshot.histogramCounts()) {
        within.merge(bucket.bucket(), bucket.count(), Double::sum);
      }
      maxNanos = Math.max(maxNanos, snapshot.max());
    }
    return new Totals(ticker.nanos(), outcomes, within, maxNanos);
  }
}
