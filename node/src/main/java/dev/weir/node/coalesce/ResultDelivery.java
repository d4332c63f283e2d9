package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Receipt;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.node.sharedanswers.Shared;
import dev.weir.node.sharedanswers.Whole;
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
  private final Whole whole;

  /** The response for waiters that need neither a part nor an explanation. */
  private final Shared<A> all;

  private final List<Waiter<A>> waiters = new ArrayList<>();
  private int delivered;

  ResultDelivery(Executor thread, FlightCompletion<A> completion, A answer, Receipt receipt) {
    this.thread = thread;
    this.completion = completion;
    this.whole = new Whole(answer);
    this.all = new Shared<>(whole, Optional.empty(), receipt);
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
      Shared<A> share = shareOf(waiter);
      waiter.complete(waiters.size() == 1 ? Served.of(share.answer(), share.receipt()) : share);
    } catch (RuntimeException e) {
      waiter.completeExceptionally(WeirException.of(e));
    }
  }

  private Shared<A> shareOf(Waiter<A> waiter) {
    return waiter.part.isEmpty() && !waiter.explained
        ? all
        : new Shared<>(whole, waiter.part, completion.receiptOf(waiter));
  }
}
