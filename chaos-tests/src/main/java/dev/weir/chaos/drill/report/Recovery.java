package dev.weir.chaos.drill.report;

import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.chaos.history.Stretch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * How long the fault affected the region's callers, in milliseconds.
 *
 * @param detection from the fault until a circuit breaker opened or a remote region answered; empty
 *     if neither happened
 * @param rerouting from the detection until the recovery; empty without either
 * @param total from the fault until the last failed or slow request before a healthy second; empty
 *     without a recovery before the heal
 * @param channels percentiles of the recovery time per channel
 */
public record Recovery(
    Optional<Double> detection,
    Optional<Double> rerouting,
    Optional<Double> total,
    Map<String, Double> channels) {

  private static final long STEP = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long WINDOW = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int LEAST = 3;
  private static final Map<String, Double> PERCENTILES =
      Map.of("p50", 0.5, "p90", 0.9, "p99", 0.99);

  /**
   * Computes the times from a history.
   *
   * @param opened ticker time at which a circuit breaker first opened for the region
   * @param limitMillis a request that takes longer counts as slow
   */
  static Recovery of(
      RecordedHistory history, int home, Moments moments, OptionalLong opened, double limitMillis) {
    List<Operation> operations = asked(history, home, moments);
    OptionalLong well = wellFrom(operations, moments, limitMillis);
    if (well.isEmpty()) {
      return new Recovery(
          detection(operations, moments, opened), Optional.empty(), Optional.empty(), Map.of());
    }
    List<Operation> bad =
        operations.stream()
            .filter(each -> each.span().startedNanos() - well.getAsLong() < 0)
            .filter(each -> isBad(each, limitMillis))
            .toList();
    double total = ended(bad, operations, moments);
    Optional<Double> detection =
        detection(operations, moments, opened).map(at -> Math.min(at, total));
    return new Recovery(
        detection,
        detection.map(at -> total - at),
        Optional.of(total),
        channels(bad, operations, moments));
  }

  /** Returns the operations that overlap the fault, ordered by start time. */
  private static List<Operation> asked(RecordedHistory history, int home, Moments moments) {
    List<Operation> asked = new ArrayList<>();
    for (int i = 0; i < history.size(); i++) {
      Operation each = history.operation(i);
      if (each.channel() != Operation.EVERY_CHANNEL
          && each.terms().home() == home
          && Stretch.needsOneRegion(each)
          && each.span().endedNanos() - moments.fault() >= 0
          && each.span().startedNanos() - moments.heal() < 0) {
        asked.add(each);
      }
    }
    asked.sort(Comparator.comparingLong(each -> each.span().startedNanos() - moments.fault()));
    return asked;
  }

  private static OptionalLong wellFrom(
      List<Operation> operations, Moments moments, double limitMillis) {
    for (long at = moments.fault(); at + 2 * WINDOW - moments.heal() <= 0; at += STEP) {
      OptionalLong next = goodWindowEnd(operations, at, limitMillis);
      if (next.isPresent()
          && goodWindowEnd(operations, next.getAsLong(), limitMillis).isPresent()) {
        return OptionalLong.of(at);
      }
    }
    return OptionalLong.empty();
  }

  /**
   * The end of the window that begins at {@code from}; empty if a request in it was bad. With few
   * callers the window grows until it holds {@value #LEAST} requests.
   */
  private static OptionalLong goodWindowEnd(
      List<Operation> operations, long from, double limitMillis) {
    long length = WINDOW;
    int requests = 0;
    for (Operation each : operations) {
      long offset = each.span().startedNanos() - from;
      if (offset >= length && requests >= LEAST) {
        break;
      }
      if (offset >= 0) {
        if (isBad(each, limitMillis)) {
          return OptionalLong.empty();
        }
        requests++;
        length = Math.max(length, offset + 1);
      }
    }
    return requests >= LEAST ? OptionalLong.of(from + length) : OptionalLong.empty();
  }

  private static boolean isBad(Operation operation, double limitMillis) {
    double millis = (operation.span().endedNanos() - operation.span().startedNanos()) / 1e6;
    return !operation.isOk() || millis > limitMillis;
  }

  /** Returns when the last bad request ended. Without one, returns the first request's latency. */
  private static double ended(List<Operation> bad, List<Operation> all, Moments moments) {
    return bad.isEmpty()
        ? all.stream()
            .filter(each -> each.span().startedNanos() - moments.fault() >= 0)
            .min(Comparator.comparingLong(each -> each.span().startedNanos()))
            .map(each -> (each.span().endedNanos() - each.span().startedNanos()) / 1e6)
            .orElse(0.0)
        : bad.stream()
            .mapToDouble(each -> millis(each.span().endedNanos(), moments))
            .max()
            .orElse(0);
  }

  private static Optional<Double> detection(
      List<Operation> operations, Moments moments, OptionalLong opened) {
    OptionalLong away =
        operations.stream()
            .filter(each -> each.isOk() && each.span().startedNanos() - moments.fault() >= 0)
            .filter(each -> each.told().region() >= 0)
            .filter(each -> each.told().region() != each.terms().home())
            .mapToLong(each -> each.span().endedNanos())
            .min();
    if (opened.isEmpty() && away.isEmpty()) {
      return Optional.empty();
    }
    long first = Math.min(opened.orElse(Long.MAX_VALUE), away.orElse(Long.MAX_VALUE));
    return Optional.of(Math.max(0, millis(first, moments)));
  }

  private static Map<String, Double> channels(
      List<Operation> bad, List<Operation> all, Moments moments) {
    Map<Integer, List<Operation>> every = byChannel(all);
    Map<Integer, List<Operation>> worse = byChannel(bad);
    double[] millis =
        every.entrySet().stream()
            .mapToDouble(entry ->
                ended(worse.getOrDefault(entry.getKey(), List.of()), entry.getValue(), moments))
            .sorted()
            .toArray();
    if (millis.length == 0) {
      return Map.of();
    }
    Map<String, Double> percentiles = new HashMap<>();
    PERCENTILES.forEach((name, share) ->
        percentiles.put(name, millis[Math.max(0, (int) Math.ceil(share * millis.length) - 1)]));
    percentiles.put("max", millis[millis.length - 1]);
    return percentiles;
  }

  private static Map<Integer, List<Operation>> byChannel(List<Operation> operations) {
    Map<Integer, List<Operation>> channels = new HashMap<>();
    operations.forEach(
        each -> channels.computeIfAbsent(each.channel(), _ -> new ArrayList<>()).add(each));
    return channels;
  }

  private static double millis(long nanos, Moments moments) {
    return (nanos - moments.fault()) / 1e6;
  }
}
