package dev.weir.chaos.checker;

import dev.weir.chaos.history.Told;
import java.util.Arrays;

/**
 * The versions that one session knows of one channel, by the region that revealed them. A region
 * must keep showing its own versions even if other regions fail.
 */
final class Memory {

  private static final Knowledge NOTHING = new Knowledge();

  /** Indexed by region number + 1; index 0 is the unknown region. */
  private Knowledge[] byRegion = {NOTHING};

  private int version;
  private int operation;
  private long sinceNanos;

  /** The number of region slots, including {@link Told#NOBODY}. */
  int regions() {
    return byRegion.length;
  }

  Knowledge of(int region) {
    int place = region - Told.NOBODY;
    return place < byRegion.length ? byRegion[place] : NOTHING;
  }

  /** Whether the session knows a version from any other region. */
  boolean knowsMoreThan(int region) {
    for (int place = 1; place < byRegion.length; place++) {
      if (place != region - Told.NOBODY && !byRegion[place].isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Records a version from a region, unless that region has revealed a newer one. */
  void learn(int region, int message, int learned, int source, long nowNanos) {
    own(region - Told.NOBODY).learn(message, learned, source, nowNanos);
  }

  /** Merges another session's view. */
  void learn(Memory other, long nowNanos) {
    for (int place = 0; place < other.byRegion.length; place++) {
      if (!other.byRegion[place].isEmpty()) {
        own(place).learn(other.byRegion[place], nowNanos);
      }
    }
  }

  private Knowledge own(int place) {
    if (place >= byRegion.length) {
      int before = byRegion.length;
      byRegion = Arrays.copyOf(byRegion, place + 1);
      Arrays.fill(byRegion, before, byRegion.length, NOTHING);
    }
    if (byRegion[place] == NOTHING) {
      byRegion[place] = new Knowledge();
    }
    return byRegion[place];
  }

  /**
   * Finds the newest known version of a message for the accessors below; false if there is none.
   */
  boolean recall(int message) {
    boolean found = false;
    for (Knowledge each : byRegion) {
      int at = each.find(message);
      if (at != Knowledge.UNKNOWN && (!found || each.version(at) > version)) {
        found = true;
        version = each.version(at);
        operation = each.operation(at);
        sinceNanos = each.sinceNanos(at);
      }
    }
    return found;
  }

  /** The version found by the last look-up. */
  int version() {
    return version;
  }

  /** Index of the operation that revealed it. */
  int operation() {
    return operation;
  }

  /** When the session learned it. */
  long sinceNanos() {
    return sinceNanos;
  }
}
