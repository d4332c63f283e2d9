package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Explanation.Role;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.node.budget.RetryBudget;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One channel's flights, batches and observed session tokens. A flight claims the tokens observed
 * before it started. A read joins it only if those claims cover the read's tokens. Guarded by the
 * stripe's lock.
 */
final class ChannelFlights {

  /** Identifies interchangeable flights. Cross-region reads get separate flights. */
  private record Kind(Request<?> request, boolean abroad) {

    static Kind of(Flight<?> flight) {
      return new Kind(flight.request, flight.abroad);
    }
  }

  private final Witness witness;
  private final FlightSettings settings;
  private final FlightEvents events;

  /** The newest flight for each key. Older ones are linked from it. */
  private final Map<Kind, Flight<?>> latest = new LinkedHashMap<>();

  private final Gatherings gatherings;

  /** For flights served by this node. */
  private final Places here;

  /** For flights forwarded to a peer. Separate, because they may wait for a local slot there. */
  private final Places elsewhere;

  /** Orders flights and batches, so that none waits for a later one. */
  private long turns;

  private int waiters;

  ChannelFlights(int region, FlightSettings settings, FlightEvents events) {
    this.witness = new Witness(region);
    this.settings = settings;
    this.events = events;
    this.gatherings = new Gatherings(settings);
    this.here = new Places(settings);
    this.elsewhere = new Places(settings);
  }

  /** Flights that have waiters. */
  int size() {
    return inTheAir().size();
  }

  /** The largest number of reads that joined one running flight. */
  int fullest() {
    return inTheAir().stream().mapToInt(Flight::boarded).max().orElse(0);
  }

  boolean isIdle() {
    return latest.isEmpty() && gatherings.isEmpty() && here.isIdle() && elsewhere.isIdle();
  }

  /** Records a token that all later flights may claim. */
  void witness(Token token) {
    witness.add(token);
  }

  /** Seals all running flights after a write, and returns how many were newly sealed. */
  int seal() {
    int sealed = 0;
    for (Flight<?> flight : inTheAir()) {
      if (flight.seal()) {
        sealed++;
      }
    }
    return sealed;
  }

  <A extends Answer> Boarding<A> board(
      Waiter<A> waiter, Request<A> request, Call call, Moment now) {
    if (waiters >= settings.waitersPerChannel()) {
      return new Boarding.Refused<>(
          "%d reads of the channel wait, as many as this node lets wait".formatted(waiters));
    }
    if (join(waiter, request, call, now) || gatherBehindOthers(waiter, request, call, now)) {
      return Boarding.Joined.joined();
    }
    if (places(now.here()).areLeft()) {
      return new Boarding.Leads<>(lead(waiter, request, call, now));
    }
    return awaitPlace(waiter, request, call, now)
        ? Boarding.Joined.joined()
        : new Boarding.Alone<>(witness.claims(call, now.abroad()));
  }

  /** Queues a read for a slot, unless it would add too many distinct requests. */
  private <A extends Answer> boolean awaitPlace(
      Waiter<A> waiter, Request<A> request, Call call, Moment now) {
    Places places = places(now.here());
    boolean mayBeFirst =
        latest.containsKey(new Kind(request, now.abroad()))
            || latest.size() + places.wanted() < settings.flightsPerChannel();
    boolean waits = places.await(waiter, request, call, now, mayBeFirst);
    waiters += waits ? 1 : 0;
    return waits;
  }

  private Places places(boolean isHere) {
    return isHere ? here : elsewhere;
  }

  private <A extends Answer> boolean join(
      Waiter<A> waiter, Request<A> request, Call call, Moment now) {
    Flight<A> same = flightOf(new Kind(request, now.abroad()));
    if (same != null) {
      Optional<Refusal> refusal = refusal(same, call, now);
      if (refusal.isEmpty()) {
        admit(waiter, same, Role.FOLLOWED, now);
        return true;
      }
      events.refused(refusal.get());
    }
    return now.shares()
        && request instanceof History wanted
        && joinLarger(waiter, request, wanted, call, now);
  }

  @SuppressWarnings("unchecked") // The flight of a History request yields a Page.
  private <A extends Answer> boolean joinLarger(
      Waiter<A> waiter, Request<A> request, History wanted, Call call, Moment now) {
    Flight<A> found = null;
    for (Flight<?> flight : latest.values()) {
      if (flight.request instanceof History larger
          && flight.abroad == now.abroad()
          && Overlap.mayHold(larger, wanted)
          && !gatherings.endsTooEarly(larger, wanted)
          && refusal(flight, call, now).isEmpty()) {
        found = (Flight<A>) flight;
      }
    }
    if (found == null) {
      return false;
    }
    waiter.request = request;
    waiter.call = call;
    admit(waiter, found, Role.SHARED, now);
    return true;
  }

  /**
   * Batches a tail read that no running flight can serve, until the running tail reads complete.
   */
  private <A extends Answer> boolean gatherBehindOthers(
      Waiter<A> waiter, Request<A> request, Call call, Moment now) {
    return now.shares()
        && request instanceof History wanted
        && Followers.placeOf(wanted).isPresent()
        && gatherings.waitFor(latest.values(), now, turns)
        && gather(waiter, wanted, call, now);
  }

  /** Adds a tail read to the next batch, unless it is more than a page behind. */
  @SuppressWarnings("unchecked") // A History request yields a Page.
  <A extends Answer> boolean gather(Waiter<A> waiter, History wanted, Call call, Moment now) {
    if (gatherings.isFarBack(wanted)) {
      return false;
    }
    Gathering gathering = gatherings.open(wanted, now, ++turns);
    if (gathering.here != now.here()) {
      return false;
    }
    waiter.role = gathering.size() == 0 ? Role.LED : Role.SHARED;
    waiter.joinedNanos = now.nanos();
    gathering.add((Waiter<Page>) waiter, wanted, call);
    waiters++;
    return true;
  }

  /**
   * Creates flights for tail batches whose predecessors have completed, and for batches that get a
   * slot.
   */
  List<Flight<?>> takeOff(long nowNanos) {
    List<Flight<?>> leaving = new ArrayList<>(0);
    for (Gathering ready : gatherings.list()) {
      Moment now = ready.departure(nowNanos);
      if (!gatherings.waitFor(latest.values(), now, ready.turn)) {
        gatherings.remove(ready);
        if (ready.size() > 0) {
          Flight<Page> flight = takeOff(ready, now);
          flight.turn = ready.turn;
          leaving.add(flight);
        }
      }
    }
    for (Places places : List.of(here, elsewhere)) {
      for (Group<?> ready : places.leave(nowNanos)) {
        leaving.add(takeOff(ready, ready.departure(nowNanos)));
      }
    }
    return leaving;
  }

  private <A extends Answer> Flight<A> takeOff(Group<A> ready, Moment now) {
    Tokens claims = witness.claims(ready.tokens(), ready.abroad);
    Flight<A> flight = new Flight<>(ready.request(), ready.level(), claims, now);
    register(flight);
    flight.board(ready.waiters());
    return flight;
  }

  /** Creates at most one hedge for each slow flight, as far as the budget allows. */
  List<Flight<?>> second(long nowNanos, RetryBudget budget) {
    List<Flight<?>> slow = new ArrayList<>(0);
    for (Flight<?> flight : latest.values()) {
      boolean isSlow = flight.isSlow(nowNanos, settings.joinCutOff());
      if (isSlow && flight.mayHaveSecond() && budget.spend()) {
        slow.add(flight);
      }
    }
    List<Flight<?>> seconds = new ArrayList<>(slow.size());
    slow.forEach(flight -> seconds.add(secondOf(flight, nowNanos)));
    return seconds;
  }

  private <A extends Answer> Flight<A> secondOf(Flight<A> slow, long nowNanos) {
    Moment now = slow.again(nowNanos);
    Tokens claims =
        slow.level == ReadLevel.EVENTUAL ? Tokens.NONE : witness.claims(slow.claims, slow.abroad);
    Flight<A> second = new Flight<>(slow.request, slow.level, claims, now);
    register(second);
    events.hedged();
    return second;
  }

  /** Records that one page cannot reach from before this id to the newest message. */
  void learn(MessageId place) {
    gatherings.learn(place);
  }

  private Optional<Refusal> refusal(Flight<?> flight, Call call, Moment now) {
    if (now.here() && !flight.here) {
      return Optional.of(Refusal.ELSEWHERE);
    }
    if (flight.isSlow(now.nanos(), settings.joinCutOff())) {
      return Optional.of(Refusal.TOO_OLD);
    }
    if (flight.boarded() >= settings.waitersPerFlight()) {
      return Optional.of(Refusal.FULL);
    }
    if (call.level() == ReadLevel.EVENTUAL) {
      return Optional.empty();
    }
    if (flight.level.compareTo(call.level()) < 0) {
      return Optional.of(Refusal.WEAKER);
    }
    if (flight.isSealed()) {
      return Optional.of(Refusal.SEALED);
    }
    return flight.claims.covers(call.tokens())
        ? Optional.empty()
        : Optional.of(Refusal.NOT_COVERED);
  }

  /** Creates a flight. An older flight of the same request keeps running. */
  private <A extends Answer> Flight<A> lead(
      Waiter<A> waiter, Request<A> request, Call call, Moment now) {
    Flight<A> flight = new Flight<>(request, call.level(), witness.claims(call, now.abroad()), now);
    register(flight);
    admit(waiter, flight, Role.LED, now);
    return flight;
  }

  private <A extends Answer> void register(Flight<A> flight) {
    flight.turn = ++turns;
    places(flight.here).take();
    Kind kind = Kind.of(flight);
    Flight<A> slower = flightOf(kind);
    if (slower != null) {
      flight.follow(slower);
      latest.remove(kind);
    }
    latest.put(kind, flight);
  }

  private <A extends Answer> void admit(Waiter<A> waiter, Flight<A> flight, Role role, Moment now) {
    waiter.role = role;
    waiter.joinedNanos = now.nanos();
    flight.board(waiter);
    waiters++;
  }

  /**
   * Ends a successful flight. Returns its waiters and those of older flights that it can replace.
   */
  <A extends Answer> List<Waiter<A>> succeed(Flight<A> flight) {
    places(flight.here).giveBack();
    if (flight.isEnded()) {
      return List.of();
    }
    List<Waiter<A>> told = new ArrayList<>();
    Flight<A> elder = flight.elder();
    while (elder != null) {
      Flight<A> next = elder.elder();
      if (flight.replaces(elder)) {
        told.addAll(end(elder));
      }
      elder = next;
    }
    told.addAll(end(flight));
    waiters -= told.size();
    return told;
  }

  /** Ends a failed flight. Returns its waiters, unless a newer flight adopts them. */
  <A extends Answer> List<Waiter<A>> fail(Flight<A> flight) {
    places(flight.here).giveBack();
    if (flight.isEnded()) {
      return List.of();
    }
    Flight<A> younger = flight.younger();
    List<Waiter<A>> left = end(flight);
    if (younger != null && younger.replaces(flight)) {
      younger.takeAlong(left);
      return List.of();
    }
    waiters -= left.size();
    return left;
  }

  /** Removes expired waiters and abandons flights that have none left. */
  void takeOver(long nowNanos, List<Waiter<?>> over) {
    int before = over.size();
    for (Flight<?> flight : inTheAir()) {
      flight.takeOver(nowNanos, over);
      if (flight.isOfNoUse()) {
        end(flight);
        flight.abandon();
        events.abandoned();
      }
    }
    gatherings.takeOver(nowNanos, over);
    here.takeOver(nowNanos, over);
    elsewhere.takeOver(nowNanos, over);
    waiters -= over.size() - before;
  }

  private List<Flight<?>> inTheAir() {
    List<Flight<?>> all = new ArrayList<>();
    for (Flight<?> first : latest.values()) {
      for (Flight<?> flight = first; flight != null; flight = flight.elder()) {
        all.add(flight);
      }
    }
    return all;
  }

  private <A extends Answer> List<Waiter<A>> end(Flight<A> flight) {
    Kind kind = Kind.of(flight);
    if (latest.get(kind) == flight) {
      Flight<A> elder = flight.elder();
      if (elder == null) {
        latest.remove(kind);
      } else {
        latest.put(kind, elder);
      }
    }
    return flight.end();
  }

  @SuppressWarnings("unchecked") // Equal requests have the same answer type.
  private <A extends Answer> @Nullable Flight<A> flightOf(Kind kind) {
    return (Flight<A>) latest.get(kind);
  }
}
