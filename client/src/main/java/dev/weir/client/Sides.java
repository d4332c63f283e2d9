package dev.weir.client;

import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The connection pools of all regions, home region first. Feeds their state to the {@link Homing}
 * and applies its choice. Event loop only, except for {@link #states} and {@link #lastFailure}.
 */
final class Sides implements Side.Watcher {

  /** How long a starting client waits for its home region before it accepts a remote one. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  /** The refresh interval during an evacuation or a gradual return. */
  private static final Duration WATCH = Duration.ofSeconds(1);

  private final Timers timers;
  private final int tries;
  private final List<Side> sides;
  private final Homing homing;
  private final CompletableFuture<Void> firstWelcome;
  private boolean mayStartElsewhere;
  private boolean watching;
  private boolean closed;
  private volatile List<RegionState> states;

  Sides(
      Setup setup,
      IoLoop loop,
      Timers timers,
      RandomGenerator random,
      Connection.Owner owner,
      CompletableFuture<Void> firstWelcome) {
    this.firstWelcome = firstWelcome;
    this.timers = timers;
    this.tries = setup.limits().tries();
    this.sides =
        setup.places().stream()
            .map(place -> new Side(place, loop, timers, random, owner, this))
            .toList();
    this.homing = new Homing(sides.size());
    this.states = statesAt(timers.nowNanos());
  }

  void start() {
    sides.forEach(Side::start);
    if (hasOthers()) {
      timers.after(
          HEAD_START.toNanos(),
          () -> {
            mayStartElsewhere = true;
            changed();
          });
    }
  }

  void close() {
    closed = true;
    sides.forEach(Side::close);
    states = statesAt(timers.nowNanos());
  }

  Side home() {
    return sides.get(Homing.HOME);
  }

  /** The state of each region, home region first; up to a second old. Thread-safe. */
  List<RegionState> states() {
    return states;
  }

  /** The last connection failure, preferring the home region's. Thread-safe. */
  Optional<WeirException> lastFailure() {
    return sides.stream().flatMap(side -> side.lastFailure().stream()).findFirst();
  }

  /** Whether any connection accepts requests, even a suspect one. */
  boolean isAnyReady() {
    return sides.stream().anyMatch(Side::isReady);
  }

  /** Whether any region has a healthy node that has not failed this request. */
  boolean isFreshFor(Errand errand) {
    return sides.stream().anyMatch(side -> side.isFreshFor(errand));
  }

  /**
   * Whether every connected node has failed this request and the home region has no other. If it
   * has one, starts connecting to it.
   */
  boolean seekInVainFor(Errand errand) {
    return isAnyReady() && !isFreshFor(errand) && !home().seekFor(errand);
  }

  List<Connection> suspects() {
    return sides.stream().flatMap(side -> side.suspects().stream()).toList();
  }

  /**
   * Chooses a connection; empty if none accepts requests. The last attempt prefers a remote region,
   * because the home region's nodes have failed one after another.
   */
  Optional<Route.Way> wayOf(Errand errand) {
    Side side =
        hasOthers()
            ? firstFit(errand, fresh -> fresh.isFreshFor(errand))
                .or(() -> firstFit(errand, Side::isReachable))
                .or(() -> firstFit(errand, Side::isReady))
                .orElse(home())
            : home();
    return side.wayOf(errand);
  }

  private Optional<Side> firstFit(Errand errand, Predicate<Side> fits) {
    Optional<ChannelId> channel = errand.routingKey();
    boolean last = errand.tries() > 0 && errand.tries() + 1 >= tries;
    OptionalInt region =
        homing.choose(channel, last, each -> fits.test(sides.get(each)), timers.nowNanos());
    return region.isPresent() ? Optional.of(sides.get(region.getAsInt())) : Optional.empty();
  }

  @Override
  public void changed() {
    if (closed) {
      return;
    }
    homing.see(home().reach(), timers.nowNanos());
    home().refusal().ifPresent(firstWelcome::completeExceptionally);
    if (home().isReachable() || (othersReachable() && mayDoWithoutHome())) {
      firstWelcome.complete(null);
    }
    publish();
  }

  @Override
  public void advised(Side side, int away) {
    if (side == home() && hasOthers()) {
      homing.advise(away, timers.nowNanos());
      if (!watching) {
        publish();
      }
    }
  }

  private boolean hasOthers() {
    return sides.size() > 1;
  }

  private Stream<Side> others() {
    return sides.stream().skip(1);
  }

  private boolean othersReachable() {
    return others().anyMatch(Side::isReachable);
  }

  private boolean mayDoWithoutHome() {
    return mayStartElsewhere || home().reach() == Homing.Reach.GONE;
  }

  private void publish() {
    states = statesAt(timers.nowNanos());
    boolean isOnTheMove =
        hasOthers() && home().isReachable() && homing.share(timers.nowNanos()) < Homing.ALL;
    if (isOnTheMove && !watching) {
      watching = true;
      timers.after(WATCH.toNanos(), this::watch);
    }
  }

  /**
   * Pings the home region, which otherwise could not renew its advice while it gets no requests.
   */
  private void watch() {
    watching = false;
    if (homing.isAdvised(timers.nowNanos())) {
      home().ping();
    }
    publish();
  }

  private List<RegionState> statesAt(long nowNanos) {
    int atHome = 0;
    if (home().isReachable()) {
      atHome = othersReachable() ? homing.share(nowNanos) : Homing.ALL;
    }
    int left = Homing.ALL - atHome;
    List<RegionState> newest = new ArrayList<>();
    for (Side side : sides) {
      boolean isHome = side == home();
      int share = isHome ? atHome : side.isReachable() ? left : 0;
      left -= isHome ? 0 : share;
      newest.add(new RegionState(side.region(), isHome, side.isReachable(), share));
    }
    return List.copyOf(newest);
  }
}
