package dev.weir.chaos.network;

import java.util.Map;

/**
 * Packet counts from one host to another, as evidence of a fault. Only packets sent while the link
 * was faulty are counted.
 *
 * @param mishaps affected packets per fault; a missing entry means 0
 */
public record Traffic(long packets, long bytes, Map<Mishap, Long> mishaps) {

  public Traffic {
    mishaps = Map.copyOf(mishaps);
  }

  /** Returns the number of packets affected by the fault. */
  public long of(Mishap mishap) {
    return mishaps.getOrDefault(mishap, 0L);
  }
}
