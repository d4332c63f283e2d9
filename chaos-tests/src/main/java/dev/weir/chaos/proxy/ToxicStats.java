package dev.weir.chaos.proxy;

import java.util.Map;

/**
 * Statistics of one direction of a proxy, as evidence of a fault.
 *
 * @param bytes bytes forwarded
 * @param applied how often each kind of toxic was applied
 */
public record ToxicStats(long bytes, Map<Class<? extends Toxic>, Long> applied) {

  public ToxicStats {
    applied = Map.copyOf(applied);
  }

  /** Returns how often toxics of this kind were applied. */
  public long of(Class<? extends Toxic> kind) {
    return applied.getOrDefault(kind, 0L);
  }
}
