package dev.weir.client.transport;

import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Ticker;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tracks the clock offsets of the nodes that responded in the last minute. Thread-safe. */
final class NodeClockOffsets {

  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Node time minus ticker time, which is independent of the local wall clock. */
  private record Sample(long basisMicros, long atNanos) {}

  private final Ticker ticker;
  private final InstantSource wall;
  private final Map<NodeAddress, Sample> nodes = new ConcurrentHashMap<>();

  NodeClockOffsets(Ticker ticker, InstantSource wall) {
    this.ticker = ticker;
    this.wall = wall;
  }

  void update(NodeAddress node, ResponseFrame frame) {
    long nowNanos = ticker.nanos();
    Sample before = nodes.get(node);
    if (before == null || nowNanos - before.atNanos() >= SAMPLE_INTERVAL_NANOS) {
      long basis = frame.clockMicros() - TimeUnit.NANOSECONDS.toMicros(nowNanos);
      nodes.put(node, new Sample(basis, nowNanos));
    }
  }

  /** How far each node's clock is ahead of the local one; negative if behind. */
  List<Duration> leads() {
    long nowNanos = ticker.nanos();
    long wallMicros = TimeUnit.MILLISECONDS.toMicros(wall.millis());
    nodes.values().removeIf(update -> nowNanos - update.atNanos() > MAX_AGE_NANOS);
    return nodes.values().stream()
        .map(update -> update.basisMicros() + TimeUnit.NANOSECONDS.toMicros(nowNanos) - wallMicros)
        .map(micros -> Duration.of(micros, ChronoUnit.MICROS))
        .toList();
  }
}
