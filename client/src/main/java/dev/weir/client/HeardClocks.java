package dev.weir.client;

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
final class HeardClocks {

  private static final long LASTING_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long OFTEN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Node time minus ticker time, which is independent of the local wall clock. */
  private record Heard(long basisMicros, long atNanos) {}

  private final Ticker ticker;
  private final InstantSource wall;
  private final Map<NodeAddress, Heard> nodes = new ConcurrentHashMap<>();

  HeardClocks(Ticker ticker, InstantSource wall) {
    this.ticker = ticker;
    this.wall = wall;
  }

  void heard(NodeAddress node, ResponseFrame frame) {
    long nowNanos = ticker.nanos();
    Heard before = nodes.get(node);
    if (before == null || nowNanos - before.atNanos() >= OFTEN_NANOS) {
      long basis = frame.clockMicros() - TimeUnit.NANOSECONDS.toMicros(nowNanos);
      nodes.put(node, new Heard(basis, nowNanos));
    }
  }

  /** How far each node's clock is ahead of the local one; negative if behind. */
  List<Duration> leads() {
    long nowNanos = ticker.nanos();
    long wallMicros = TimeUnit.MILLISECONDS.toMicros(wall.millis());
    nodes.values().removeIf(heard -> nowNanos - heard.atNanos() > LASTING_NANOS);
    return nodes.values().stream()
        .map(heard -> heard.basisMicros() + TimeUnit.NANOSECONDS.toMicros(nowNanos) - wallMicros)
        .map(micros -> Duration.of(micros, ChronoUnit.MICROS))
        .toList();
  }
}
