package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Explanation.Role;
import dev.weir.messages.Request;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits a channel's concurrent flights and queues the excess reads. A flight holds its slot until
 * its query ends, even without waiters. Identical reads form a batch, which starts when a slot is
 * free or the join cut-off has passed. Guarded by the stripe's lock.
 */
final class Places {

  private final FlightSettings settings;
  private final List<Group<?>> groups = new ArrayList<>(0);
  private int taken;

  Places(FlightSettings settings) {
    this.settings = settings;
  }

  boolean areLeft() {
    return taken < settings.flightsPerChannel();
  }

  void take() {
    taken++;
  }

  void giveBack() {
    taken--;
  }

  boolean isIdle() {
    return taken == 0 && groups.isEmpty();
  }

  /** The number of flights needed to serve the queued reads. */
  int wanted() {
    return groups.size();
  }

  /**
   * Adds a read to a batch of identical reads; false if there is none.
   *
   * @param mayBeFirst whether a new batch may be created
   */
  <A extends Answer> boolean await(
      Waiter<A> waiter, Request<A> request, Call call, Moment now, boolean mayBeFirst) {
    Group<A> group = groupOf(request, now);
    if (group == null) {
      if (!mayBeFirst) {
        return false;
      }
      group = new Group<>(request, now);
      groups.add(group);
    }
    waiter.role = group.size() == 0 ? Role.LED : Role.FOLLOWED;
    waiter.joinedNanos = now.nanos();
    group.add(waiter, request, call);
    return true;
  }

  @SuppressWarnings("unchecked") // Equal requests have the same answer type.
  private <A extends Answer> @Nullable Group<A> groupOf(Request<A> request, Moment now) {
    for (Group<?> group : groups) {
      if (group.abroad == now.abroad()
          && group.size() < settings.waitersPerFlight()
          && group.first.equals(request)) {
        return (Group<A>) group;
      }
    }
    return null;
  }

  /** Removes and returns the batches that may start. */
  List<Group<?>> leave(long nowNanos) {
    List<Group<?>> leaving = new ArrayList<>(0);
    for (Iterator<Group<?>> all = groups.iterator(); all.hasNext(); ) {
      Group<?> group = all.next();
      if (group.size() == 0) {
        all.remove();
      } else if (taken + leaving.size() < settings.flightsPerChannel()
          || nowNanos - group.bornNanos > settings.joinCutOff().toNanos()) {
        all.remove();
        leaving.add(group);
      }
    }
    return leaving;
  }

  void takeOver(long nowNanos, List<Waiter<?>> over) {
    groups.forEach(group -> group.takeOver(nowNanos, over));
  }
}
