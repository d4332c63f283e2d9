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
final class TailReadBatch extends WaiterBatch<Page> {

  /** Its order among the channel's flights and batches. It waits only for earlier ones. */
  final long sequence;

  private MessageId lowest;
  private boolean allTheSame = true;

  TailReadBatch(History first, JoinContext now, long sequence) {
    super(first, now);
    this.sequence = sequence;
    this.lowest = TailReads.cursorOf(first).orElseThrow();
  }

  @Override
  void add(Waiter<Page> waiter, Request<Page> wanted, Call call) {
    super.add(waiter, wanted, call);
    MessageId cursor = TailReads.cursorOf((History) wanted).orElseThrow();
    lowest = cursor.compareTo(lowest) < 0 ? cursor : lowest;
    allTheSame &= wanted.equals(first);
  }

  @Override
  Request<Page> request() {
    return allTheSame
        ? first
        : new History(((History) first).channel(), new Slice.Since(lowest), History.MAX_LIMIT);
  }
}
