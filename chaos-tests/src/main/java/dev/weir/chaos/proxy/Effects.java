package dev.weir.chaos.proxy;

import java.util.Map;

/**
 * Statistics of one direction of a proxy, as evidence of a fault.
 *
 * @param bytes bytes forwarded
 * @param felt how often each kind of toxic was applied
 */
public record Effects(long bytes, Map<Class<? extends Toxic>, Long> felt) {

  public Effects {
    felt = Map.copyOf(felt);
  }

  /** Returns how often toxics of this kind were applied. */
  public long of(Class<? extends Toxic> kind) {
    return felt.getOrDefault(kind, 0L);
  }
}
