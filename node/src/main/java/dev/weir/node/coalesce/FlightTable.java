package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Request;
import dev.weir.messages.Token;
import dev.weir.node.budget.RetryBudget;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A node's flights and observed session tokens, by channel. Thread-safe through lock striping. */
final class FlightTable {

  private static final int STRIPES = 64;

  private final FlightSettings settings;
  private final FlightTableStripe[] stripes = new FlightTableStripe[STRIPES];
  private final AtomicInteger waiters = new AtomicInteger();

  FlightTable(int region, FlightSettings settings, FlightEvents events) {
    this.settings = settings;
    int idle = Math.ceilDiv(settings.channels(), STRIPES);
    Arrays.setAll(stripes, i -> new FlightTableStripe(region, settings, idle, events));
  }

  int waiters() {
    return waiters.get();
  }

  /** Whether there is nothing to expire or start. Takes no lock. */
  boolean isIdle() {
    for (FlightTableStripe stripe : stripes) {
      if (!stripe.isIdle()) {
        return false;
      }
    }
    return true;
  }

  /** Flights that have waiters. */
  int flights() {
    int flights = 0;
    for (FlightTableStripe stripe : stripes) {
      flights += stripe.isIdle() ? 0 : stripe.flights();
    }
    return flights;
  }

  /** The largest number of reads that joined one running flight. */
  int fullest() {
    int most = 0;
    for (FlightTableStripe stripe : stripes) {
      most = Math.max(most, stripe.isIdle() ? 0 : stripe.fullest());
    }
    return most;
  }

  /** Channels whose observed tokens are remembered. */
  int channels() {
    return Arrays.stream(stripes).mapToInt(stripe -> stripe.remembered().size()).sum();
  }

  <A extends Answer> JoinResult<A> joinOrLead(
      ChannelId channel, Waiter<A> waiter, Request<A> request, Call call, JoinContext now) {
    if (waiters.incrementAndGet() > settings.waiters()) {
      waiters.decrementAndGet();
      return new JoinResult.Refused<>(
          "%d reads wait, as many as this node lets wait".formatted(settings.waiters()));
    }
    JoinResult<A> result =
        stripe(channel).with(channel, flights -> flights.joinOrLead(waiter, request, call, now));
    if (result instanceof JoinResult.Alone || result instanceof JoinResult.Refused) {
      waiters.decrementAndGet();
    }
    return result;
  }

  /** Records the token of a read that ran outside any flight. */
  void observe(ChannelId channel, Token token) {
    int _ =
        stripe(channel)
            .with(
                channel,
                flights -> {
                  flights.witness(token);
                  return 0;
                });
  }

  /** Seals the channel's flights after a write, and returns how many were newly sealed. */
  int seal(ChannelId channel, Optional<Token> token) {
    return stripe(channel)
        .with(
            channel,
            flights -> {
              token.ifPresent(flights::witness);
              return flights.seal();
            });
  }

  /** Adds a tail read to the next batch; false if it must run separately. */
  <A extends Answer> boolean joinTailBatch(
      ChannelId channel, Waiter<A> waiter, History wanted, Call call, JoinContext now) {
    boolean joined =
        stripe(channel).with(channel, flights -> flights.joinTailBatch(waiter, wanted, call, now));
    waiters.addAndGet(joined ? 1 : 0);
    return joined;
  }

  /** Creates the flights of the channel's batches that are ready. */
  List<Flight<?>> startBatches(ChannelId channel, long nowNanos) {
    return stripe(channel).startBatches(channel, nowNanos);
  }

  /** Records that one page cannot reach from before this id to the newest message. */
  void markTooFarBack(ChannelId channel, MessageId place) {
    int _ =
        stripe(channel)
            .with(
                channel,
                flights -> {
                  flights.markTooFarBack(place);
                  return 0;
                });
  }

  /** Creates the flights that are due in all channels: ready batches and hedges. */
  List<Flight<?>> startBatches(long nowNanos, RetryBudget budget) {
    List<Flight<?>> started = new ArrayList<>(0);
    for (FlightTableStripe stripe : stripes) {
      if (!stripe.isIdle()) {
        stripe.startBatches(nowNanos, budget, started);
      }
    }
    return started;
  }

  /** Records the answer's token and returns the waiters to complete. */
  <A extends Answer> List<Waiter<A>> succeed(
      ChannelId channel, Flight<A> flight, Optional<Token> token) {
    return counted(
        stripe(channel)
            .with(
                channel,
                flights -> {
                  token.ifPresent(flights::witness);
                  return flights.succeed(flight);
                }));
  }

  /** Returns the waiters to fail. */
  <A extends Answer> List<Waiter<A>> fail(ChannelId channel, Flight<A> flight) {
    return counted(stripe(channel).with(channel, flights -> flights.fail(flight)));
  }

  /** Applies {@link ChannelFlights#expireWaiters} to all channels. */
  void expireWaiters(long nowNanos, List<Waiter<?>> expired) {
    for (FlightTableStripe stripe : stripes) {
      if (!stripe.isIdle()) {
        stripe.expireWaiters(nowNanos, expired);
      }
    }
    if (!expired.isEmpty()) {
      waiters.addAndGet(-expired.size());
    }
  }

  private <A extends Answer> List<Waiter<A>> counted(List<Waiter<A>> completed) {
    waiters.addAndGet(-completed.size());
    return completed;
  }

  private FlightTableStripe stripe(ChannelId channel) {
    return stripes[(int) (channel.hash() & (STRIPES - 1))];
  }
}
