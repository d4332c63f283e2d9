package dev.weir.node.coalesce;

import dev.weir.messages.Call;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Request;
import dev.weir.messages.Slice;

/**
 * Tail reads that arrived while another tail read was running. They share the next flight, which
 * reaches back to their lowest cursor. As in group commit, one flight runs while one batch fills.
 */
final class Gathering extends Group<Page> {

  /** Its order among the channel's flights and batches. It waits only for earlier ones. */
  final long turn;

  private MessageId lowest;
  private boolean allTheSame = true;

  Gathering(History first, Moment now, long turn) {
    super(first, now);
    this.turn = turn;
    this.lowest = Followers.placeOf(first).orElseThrow();
  }

  @Override
  void add(Waiter<Page> waiter, Request<Page> wanted, Call call) {
    super.add(waiter, wanted, call);
    MessageId place = Followers.placeOf((History) wanted).orElseThrow();
    lowest = place.compareTo(lowest) < 0 ? place : lowest;
    allTheSame &= wanted.equals(first);
  }

  @Override
  Request<Page> request() {
    return allTheSame
        ? first
        : new History(((History) first).channel(), new Slice.Since(lowest), History.MAX_LIMIT);
  }
}
