package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Receipt;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.node.sharedanswers.EncodeOnce;
import dev.weir.node.sharedanswers.SharedAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Completes the waiters of one flight that belong to one thread. It works in bounded tasks, so
 * other work can run in between. Only the answer is shared with other threads.
 */
final class ResultDelivery<A extends Answer> implements Runnable {

  private static final int MAX_PER_TASK = 256;

  private final Executor thread;
  private final FlightCompletion<A> completion;
  private final EncodeOnce whole;

  /** The response for waiters that need neither a part nor an explanation. */
  private final SharedAnswer<A> all;

  private final List<Waiter<A>> waiters = new ArrayList<>();
  private int delivered;

  ResultDelivery(Executor thread, FlightCompletion<A> completion, A answer, Receipt receipt) {
    this.thread = thread;
    this.completion = completion;
    this.whole = new EncodeOnce(answer);
    this.all = new SharedAnswer<>(whole, Optional.empty(), receipt);
  }

  void add(Waiter<A> waiter) {
    waiters.add(waiter);
  }

  /** Hands this object over to the waiters' thread. */
  void schedule() {
    try {
      thread.execute(this);
    } catch (RejectedExecutionException e) {
      // The thread has stopped, but in-flight counts must still be released.
      deliverUpTo(waiters.size());
    }
  }

  @Override
  public void run() {
    deliverUpTo(Math.min(delivered + MAX_PER_TASK, waiters.size()));
    if (delivered < waiters.size()) {
      schedule();
    }
  }

  private void deliverUpTo(int end) {
    while (delivered < end) {
      deliver(waiters.get(delivered));
      delivered++;
    }
    if (delivered == waiters.size()) {
      whole.close();
    }
  }

  /** An exception for one waiter must not leave the others waiting. */
  private void deliver(Waiter<A> waiter) {
    try {
      SharedAnswer<A> share = shareOf(waiter);
      waiter.complete(waiters.size() == 1 ? Served.of(share.answer(), share.receipt()) : share);
    } catch (RuntimeException e) {
      waiter.completeExceptionally(WeirException.of(e));
    }
  }

  private SharedAnswer<A> shareOf(Waiter<A> waiter) {
    return waiter.part.isEmpty() && !waiter.explained
        ? all
        : new SharedAnswer<>(whole, waiter.part, completion.receiptOf(waiter));
  }
}
