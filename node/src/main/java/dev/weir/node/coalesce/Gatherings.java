package dev.weir.node.coalesce;

import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * One channel's batches of tail reads. Reads that are more than a page behind are not batched.
 * Guarded by the stripe's lock.
 */
final class Gatherings {

  private final FlightSettings settings;

  /** At most one local and one cross-region batch have space left. */
  private final List<Gathering> all = new ArrayList<>(0);

  private MessageId tooFarBack = MessageId.MIN;

  Gatherings(FlightSettings settings) {
    this.settings = settings;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Records that one page cannot reach from before this id to the newest message. */
  void learn(MessageId place) {
    tooFarBack = place.compareTo(tooFarBack) > 0 ? place : tooFarBack;
  }

  /** Whether this is a tail read known to be more than a page behind. */
  boolean isFarBack(History wanted) {
    return Followers.placeOf(wanted).filter(place -> place.compareTo(tooFarBack) < 0).isPresent();
  }

  /** Whether the running read's page will be full before it covers the wanted range. */
  boolean endsTooEarly(History flying, History wanted) {
    return flying.slice() instanceof Slice.After
        && isFarBack(flying)
        && (wanted.slice() instanceof Slice.Since || wanted.limit() >= flying.limit());
  }

  /**
   * Whether a tail read with a sequence number up to {@code last} is running. Later flights are
   * ignored, because clients that page forward always keep one running. Flights that are more than
   * a page behind are ignored too. A local read never waits for a forwarded flight, because two
   * nodes could then wait for each other.
   */
  boolean waitFor(Collection<Flight<?>> inTheAir, Moment now, long last) {
    for (Flight<?> flight : inTheAir) {
      if (flight.request instanceof History flying
          && flight.turn <= last
          && flight.abroad == now.abroad()
          && (flight.here || !now.here())
          && Followers.placeOf(flying).isPresent()
          && !isFarBack(flying)
          && now.nanos() - flight.bornNanos <= settings.joinCutOff().toNanos()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a batch with space left, creating one if needed.
   *
   * @param turn the sequence number for a new batch
   */
  Gathering open(History wanted, Moment now, long turn) {
    for (Gathering gathering : all) {
      if (gathering.abroad == now.abroad() && gathering.size() < settings.waitersPerFlight()) {
        return gathering;
      }
    }
    Gathering first = new Gathering(wanted, now, turn);
    all.add(first);
    return first;
  }

  /** A snapshot in sequence order. */
  List<Gathering> list() {
    return List.copyOf(all);
  }

  void remove(Gathering gathering) {
    all.remove(gathering);
  }

  void takeOver(long nowNanos, List<Waiter<?>> over) {
    all.forEach(gathering -> gathering.takeOver(nowNanos, over));
  }
}
