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
final class Airspace {

  private static final int STRIPES = 64;

  private final FlightSettings settings;
  private final Stripe[] stripes = new Stripe[STRIPES];
  private final AtomicInteger waiters = new AtomicInteger();

  Airspace(int region, FlightSettings settings, FlightEvents events) {
    this.settings = settings;
    int idle = Math.ceilDiv(settings.channels(), STRIPES);
    Arrays.setAll(stripes, i -> new Stripe(region, settings, idle, events));
  }

  int waiters() {
    return waiters.get();
  }

  /** Whether there is nothing to expire or start. Takes no lock. */
  boolean isQuiet() {
    for (Stripe stripe : stripes) {
      if (!stripe.isQuiet()) {
        return false;
      }
    }
    return true;
  }

  /** Flights that have waiters. */
  int flights() {
    int flights = 0;
    for (Stripe stripe : stripes) {
      flights += stripe.isQuiet() ? 0 : stripe.flights();
    }
    return flights;
  }

  /** The largest number of reads that joined one running flight. */
  int fullest() {
    int most = 0;
    for (Stripe stripe : stripes) {
      most = Math.max(most, stripe.isQuiet() ? 0 : stripe.fullest());
    }
    return most;
  }

  /** Channels whose observed tokens are remembered. */
  int channels() {
    return Arrays.stream(stripes).mapToInt(stripe -> stripe.remembered().size()).sum();
  }

  <A extends Answer> Boarding<A> board(
      ChannelId channel, Waiter<A> waiter, Request<A> request, Call call, Moment now) {
    if (waiters.incrementAndGet() > settings.waiters()) {
      waiters.decrementAndGet();
      return new Boarding.Refused<>(
          "%d reads wait, as many as this node lets wait".formatted(settings.waiters()));
    }
    Boarding<A> boarding =
        stripe(channel).with(channel, flights -> flights.board(waiter, request, call, now));
    if (boarding instanceof Boarding.Alone || boarding instanceof Boarding.Refused) {
      waiters.decrementAndGet();
    }
    return boarding;
  }

  /** Records the token of a read that ran outside any flight. */
  void witness(ChannelId channel, Token token) {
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
  <A extends Answer> boolean gather(
      ChannelId channel, Waiter<A> waiter, History wanted, Call call, Moment now) {
    boolean gathers =
        stripe(channel).with(channel, flights -> flights.gather(waiter, wanted, call, now));
    waiters.addAndGet(gathers ? 1 : 0);
    return gathers;
  }

  /** Creates the flights of the channel's batches that are ready. */
  List<Flight<?>> takeOff(ChannelId channel, long nowNanos) {
    return stripe(channel).takeOff(channel, nowNanos);
  }

  /** Records that one page cannot reach from before this id to the newest message. */
  void learn(ChannelId channel, MessageId place) {
    int _ =
        stripe(channel)
            .with(
                channel,
                flights -> {
                  flights.learn(place);
                  return 0;
                });
  }

  /** Creates the flights that are due in all channels: ready batches and hedges. */
  List<Flight<?>> takeOff(long nowNanos, RetryBudget budget) {
    List<Flight<?>> leaving = new ArrayList<>(0);
    for (Stripe stripe : stripes) {
      if (!stripe.isQuiet()) {
        stripe.takeOff(nowNanos, budget, leaving);
      }
    }
    return leaving;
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

  /** Applies {@link ChannelFlights#takeOver} to all channels. */
  void takeOver(long nowNanos, List<Waiter<?>> over) {
    for (Stripe stripe : stripes) {
      if (!stripe.isQuiet()) {
        stripe.takeOver(nowNanos, over);
      }
    }
    if (!over.isEmpty()) {
      waiters.addAndGet(-over.size());
    }
  }

  private <A extends Answer> List<Waiter<A>> counted(List<Waiter<A>> told) {
    waiters.addAndGet(-told.size());
    return told;
  }

  private Stripe stripe(ChannelId channel) {
    return stripes[(int) (channel.hash() & (STRIPES - 1))];
  }
}
