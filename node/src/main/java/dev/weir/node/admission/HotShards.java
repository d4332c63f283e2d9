package dev.weir.node.admission;

import dev.weir.node.foundation.requests.DatabaseShard;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Names the throttled partition of each shard that has one, whichever gate or node throttles it. A
 * crowd of writers delays the readers' gate too, and a crowd at its owner delays every other node.
 * Those gates would otherwise suspect their own busiest partition. Thread-safe.
 */
final class HotShards {

  /** A node hears of a slow crowd only about once in the callers' timeout. */
  private static final long KNOWN_NANOS = 3 * Gate.CALM_NANOS;

  /** The database ends a crowd's first requests within its own timeout, which is shorter. */
  private static final long DRAIN_NANOS = 10 * Gate.CALM_NANOS;

  private record Cause(long key, long sinceNanos, long seenNanos) {}

  private final Map<DatabaseShard, Cause> causes = new ConcurrentHashMap<>();

  void onThrottled(DatabaseShard shard, long key, long nowNanos) {
    causes.compute(
        shard, (_, known) -> new Cause(key, known == null ? nowNanos : known.sinceNanos, nowNanos));
  }

  /** Returns the key of the partition that explains the shard's delay. */
  Optional<Long> causeOf(DatabaseShard shard) {
    return Optional.ofNullable(causes.get(shard)).map(Cause::key);
  }

  /** Whether the shard may still work on what its crowd has sent before it was throttled. */
  boolean isDraining(DatabaseShard shard, long nowNanos) {
    Cause cause = causes.get(shard);
    return cause != null && nowNanos - cause.sinceNanos < DRAIN_NANOS;
  }

  void tick(long nowNanos) {
    causes.values().removeIf(cause -> nowNanos - cause.seenNanos > KNOWN_NANOS);
  }
}
