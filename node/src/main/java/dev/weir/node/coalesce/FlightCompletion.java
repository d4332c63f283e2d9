package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Explanation;
import dev.weir.messages.Explanation.Step;
import dev.weir.messages.History;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Distributes a flight's answer: each waiter gets all of it or its part. */
final class FlightCompletion<A extends Answer> {

  private final Flight<A> flight;
  private final Served<A> served;
  private final Receipt receipt;
  private final OwnershipView ownership;
  private final int waiters;

  FlightCompletion(Flight<A> flight, Served<A> served, OwnershipView ownership, int waiters) {
    this.flight = flight;
    this.served = served;
    this.receipt =
        new Receipt(served.receipt().token(), served.receipt().degraded(), Optional.empty());
    this.ownership = ownership;
    this.waiters = waiters;
  }

  /**
   * Completes each waiter on its own thread. Returns the waiters whose part is not in the answer.
   */
  List<Waiter<A>> distribute(List<Waiter<A>> recipients) {
    List<Waiter<A>> unserved = new ArrayList<>(0);
    Map<Executor, ResultDelivery<A>> deliveries = new LinkedHashMap<>();
    for (Waiter<A> waiter : recipients) {
      try {
        if (isServed(waiter)) {
          deliveries.computeIfAbsent(waiter.caller.thread(), this::gate).add(waiter);
        } else {
          unserved.add(waiter);
        }
      } catch (RuntimeException e) {
        waiter.completeExceptionally(WeirException.of(e));
      }
    }
    deliveries.values().forEach(ResultDelivery::schedule);
    return unserved;
  }

  private ResultDelivery<A> gate(Executor thread) {
    return new ResultDelivery<>(thread, this, served.answer(), receipt);
  }

  /** Whether the answer covers the waiter's request. Stores the matching part in the waiter. */
  private boolean isServed(Waiter<A> waiter) {
    if (waiter.request instanceof History wanted
        && flight.request instanceof History asked
        && !wanted.equals(asked)) {
      waiter.part = PageOverlap.part(asked, (Page) served.answer(), wanted);
      return waiter.part.isPresent();
    }
    return true;
  }

  Receipt receiptOf(Waiter<A> waiter) {
    return waiter.explained ? receipt.with(explanation(waiter)) : receipt;
  }

  /** This node's step, followed by the step of the node that the flight was sent to, if any. */
  private Explanation explanation(Waiter<A> waiter) {
    List<Step> steps = new ArrayList<>();
    List<Step> behind = served.receipt().explanation().map(Explanation::steps).orElse(List.of());
    boolean asked = !behind.isEmpty() && behind.getFirst().node().equals(ownership.self());
    Step own = asked ? behind.getFirst() : ownership.step(channel(), "");
    long ageNanos = Math.max(0, waiter.joinedNanos - flight.createdNanos);
    steps.add(
        new Step(
            own.node(),
            own.owner(),
            own.epoch(),
            waiter.role,
            TimeUnit.NANOSECONDS.toMicros(ageNanos),
            waiters,
            own.consistency()));
    behind.stream().skip(asked ? 1 : 0).limit(1).forEach(steps::add);
    return new Explanation(steps);
  }

  private ChannelId channel() {
    return flight.request.routingKey().orElseThrow();
  }
}
