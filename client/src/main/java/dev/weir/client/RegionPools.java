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
 * The connection pools of all regions, home region first. Feeds their state to the {@link
 * RegionSelector} and applies its choice. Event loop only, except for {@link #states} and {@link
 * #lastFailure}.
 */
final class RegionPools implements RegionPool.Watcher {

  /** How long a starting client waits for its home region before it accepts a remote one. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  /** The refresh interval during an evacuation or a gradual return. */
  private static final Duration WATCH = Duration.ofSeconds(1);

  private final Timers timers;
  private final int tries;
  private final List<RegionPool> pools;
  private final RegionSelector selector;
  private final CompletableFuture<Void> firstWelcome;
  private boolean mayStartElsewhere;
  private boolean watching;
  private boolean closed;
  private volatile List<RegionState> states;

  RegionPools(
      CoreConfig config,
      EventLoop loop,
      Timers timers,
      RandomGenerator random,
      NodeConnection.Listener listener,
      CompletableFuture<Void> firstWelcome) {
    this.firstWelcome = firstWelcome;
    this.timers = timers;
    this.tries = config.limits().tries();
    this.pools =
        config.regionSettings().stream()
            .map(settings -> new RegionPool(settings, loop, timers, random, listener, this))
            .toList();
    this.selector = new RegionSelector(pools.size());
    this.states = statesAt(timers.nowNanos());
  }

  void start() {
    pools.forEach(RegionPool::start);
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
    pools.forEach(RegionPool::close);
    states = statesAt(timers.nowNanos());
  }

  RegionPool home() {
    return pools.get(RegionSelector.HOME);
  }

  /** The state of each region, home region first; up to a second old. Thread-safe. */
  List<RegionState> states() {
    return states;
  }

  /** The last connection failure, preferring the home region's. Thread-safe. */
  Optional<WeirException> lastFailure() {
    return pools.stream().flatMap(pool -> pool.lastFailure().stream()).findFirst();
  }

  /** Whether any connection accepts requests, even a suspect one. */
  boolean isAnyReady() {
    return pools.stream().anyMatch(RegionPool::isReady);
  }

  /** Whether any region has a healthy node that has not failed this request. */
  boolean isFreshFor(PendingRequest request) {
    return pools.stream().anyMatch(pool -> pool.isFreshFor(request));
  }

  /**
   * Whether every connected node has failed this request and the home region has no other. If it
   * has one, starts connecting to it.
   */
  boolean seekInVainFor(PendingRequest request) {
    return isAnyReady() && !isFreshFor(request) && !home().seekFor(request);
  }

  List<NodeConnection> suspects() {
    return pools.stream().flatMap(pool -> pool.suspects().stream()).toList();
  }

  /**
   * Chooses a connection; empty if none accepts requests. The last attempt prefers a remote region,
   * because the home region's nodes have failed one after another.
   */
  Optional<ConnectionSelector.Target> wayOf(PendingRequest request) {
    RegionPool pool =
        hasOthers()
            ? firstFit(request, fresh -> fresh.isFreshFor(request))
                .or(() -> firstFit(request, RegionPool::isReachable))
                .or(() -> firstFit(request, RegionPool::isReady))
                .orElse(home())
            : home();
    return pool.wayOf(request);
  }

  private Optional<RegionPool> firstFit(PendingRequest request, Predicate<RegionPool> fits) {
    Optional<ChannelId> channel = request.routingKey();
    boolean last = request.tries() > 0 && request.tries() + 1 >= tries;
    OptionalInt region =
        selector.choose(channel, last, each -> fits.test(pools.get(each)), timers.nowNanos());
    return region.isPresent() ? Optional.of(pools.get(region.getAsInt())) : Optional.empty();
  }

  @Override
  public void changed() {
    if (closed) {
      return;
    }
    selector.update(home().reachability(), timers.nowNanos());
    home().refusal().ifPresent(firstWelcome::completeExceptionally);
    if (home().isReachable() || (othersReachable() && mayDoWithoutHome())) {
      firstWelcome.complete(null);
    }
    publish();
  }

  @Override
  public void advised(RegionPool pool, int away) {
    if (pool == home() && hasOthers()) {
      selector.advise(away, timers.nowNanos());
      if (!watching) {
        publish();
      }
    }
  }

  private boolean hasOthers() {
    return pools.size() > 1;
  }

  private Stream<RegionPool> others() {
    return pools.stream().skip(1);
  }

  private boolean othersReachable() {
    return others().anyMatch(RegionPool::isReachable);
  }

  private boolean mayDoWithoutHome() {
    return mayStartElsewhere || home().reachability() == RegionSelector.Reachability.GONE;
  }

  private void publish() {
    states = statesAt(timers.nowNanos());
    boolean isOnTheMove =
        hasOthers()
            && home().isReachable()
            && selector.share(timers.nowNanos()) < RegionSelector.ALL;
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
    if (selector.isAdvised(timers.nowNanos())) {
      home().ping();
    }
    publish();
  }

  private List<RegionState> statesAt(long nowNanos) {
    int atHome = 0;
    if (home().isReachable()) {
      atHome = othersReachable() ? selector.share(nowNanos) : RegionSelector.ALL;
    }
    int left = RegionSelector.ALL - atHome;
    List<RegionState> newest = new ArrayList<>();
    for (RegionPool pool : pools) {
      boolean isHome = pool == home();
      int share = isHome ? atHome : pool.isReachable() ? left : 0;
      left -= isHome ? 0 : share;
      newest.add(new RegionState(pool.region(), isHome, pool.isReachable(), share));
    }
    return List.copyOf(newest);
  }
}
