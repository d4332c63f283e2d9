package dev.weir.node.failover;

import dev.weir.messages.Deadline;
import dev.weir.messages.Ticker;
import dev.weir.node.failover.Failover.FailoverContext;
import dev.weir.node.failover.RegionalWork.Reach;
import dev.weir.node.failover.decision.LwtRegion;
import dev.weir.node.failover.decision.ModeLease;
import dev.weir.node.failover.decision.RegionDecision;
import dev.weir.node.failover.decision.RoutingMode;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Where a CQL statement may run, by its level, the breakers and the region's decision. */
final class StatementRoutes {

  /**
   * After a write has failed at a raised level, those that cannot be repeated avoid it for this
   * long.
   */
  private static final Duration AVOIDED = Duration.ofSeconds(30);

  /** What an answer tells its caller. */
  enum Notice {
    NONE,
    /** The warning that it may lack another region's last writes. */
    INCOMPLETE,
    /** The fallback mark. */
    FALLBACK
  }

  /**
   * One way to run a statement.
   *
   * @param spanning see {@link RegionalWork}
   */
  record Route(GuardedRegion region, boolean spanning, Notice notice) {
    boolean isHome() {
      return region instanceof GuardedLocalRegion;
    }
  }

  private final GuardedLocalRegion home;
  private final List<GuardedRemoteRegion> remotes;

  private final RegionDecision decision;

  /** Reads have their own breaker, because on ScyllaDB they need every replica. */
  private final AllRegionsBreaker spanningReads;

  private final AllRegionsBreaker spanningWrites;
  private final Ticker ticker;
  private volatile long writeFailedNanos;

  StatementRoutes(FailoverContext context, RegionDecision decision) {
    this.decision = decision;
    this.ticker = context.ticker();
    this.writeFailedNanos = ticker.nanos() - AVOIDED.toNanos();
    this.spanningReads = new AllRegionsBreaker(Deadline.MAX, context.ticker());
    this.spanningWrites = new AllRegionsBreaker(Deadline.MAX, context.ticker());
    this.home = context.local();
    this.remotes = context.remotes();
  }

  static boolean followsDecision(RegionalWork<?> work) {
    return work.reach() != Reach.ANY_REPLICA && work.reach() != Reach.ANY_COORDINATOR;
  }

  /** Whether failover concerns the statement at all. */
  boolean mayLeave(RegionalWork<?> work) {
    return remotes.stream()
        .limit(followsDecision(work) ? 1 : remotes.size())
        .anyMatch(remote -> work.mayHaveReplicasIn(remote.region()));
  }

  /** Returns the routes that keep the statement's promise, best first, and then its fallbacks. */
  List<Route> of(RegionalWork<?> work, ModeLease term) {
    return switch (work.reach()) {
      case ANY_REPLICA, ANY_COORDINATOR -> anywhere(work, false);
      case LOCAL_REPLICA -> withFallbacks(ofOneReplica(work, term), work, term);
      case STANCE -> withFallbacks(ofStance(work, term.stance()), work, term);
      case CONDITION -> ofCondition(work, term);
    };
  }

  private List<Route> ofStance(RegionalWork<?> work, RoutingMode stance) {
    return switch (stance) {
      case HOME -> List.of(new Route(home, false, Notice.NONE));
      case WAITING, FALLBACK -> List.of();
      case AWAY -> atRefuge(work, false, Notice.INCOMPLETE);
      case BOTH -> spanning(work);
    };
  }

  private List<Route> ofOneReplica(RegionalWork<?> work, ModeLease term) {
    if (term.stance() != RoutingMode.BOTH && term.stance() != RoutingMode.WAITING) {
      return ofStance(work, term.stance());
    }
    if (decision.isDeclaredLost() && term.isBehind()) {
      return ofStance(work, RoutingMode.AWAY);
    }
    return anywhere(work, false).stream()
        .map(route -> route.isHome() ? new Route(home, false, noticeAtHome(term)) : route)
        .toList();
  }

  /**
   * A write never falls back to the failover region, because no journal would bring it home. A read
   * starts in the region that most likely has the latest writes.
   */
  private List<Route> withFallbacks(List<Route> regular, RegionalWork<?> work, ModeLease term) {
    if (!decision.allowsFallbacks()) {
      return regular;
    }
    List<Route> routes = new ArrayList<>(regular);
    if (term.stance() != RoutingMode.HOME && mayFallBackHome(term)) {
      routes.add(new Route(home, false, Notice.FALLBACK));
    }
    if (!work.isWrite() && term.stance() != RoutingMode.AWAY && remotes.getFirst().isUsable()) {
      boolean first = home.isDown() || (term.stance() == RoutingMode.BOTH && term.isBehind());
      routes.addAll(first ? regular.size() : routes.size(), atRefuge(work, false, Notice.FALLBACK));
    }
    return routes;
  }

  /**
   * A dead database would leave a write's outcome unknown, so it gets one only if no switch can
   * follow.
   */
  private boolean mayFallBackHome(ModeLease term) {
    return decision.allowsFallbacks()
        && !decision.isDeclaredLost()
        && (term.stance() == RoutingMode.FALLBACK || !home.isDown());
  }

  /**
   * Unless the region is evacuated, a second coordinator would most likely wait for dead replicas.
   */
  private List<Route> spanning(RegionalWork<?> work) {
    List<Route> routes = anywhere(work, true);
    return routes.getFirst().isHome() || home.isDown() ? routes.subList(0, 1) : routes;
  }

  /** A condition reads only its own region's replicas, whatever the level of its write. */
  private List<Route> ofCondition(RegionalWork<?> work, ModeLease term) {
    if (term.stance() == RoutingMode.WAITING
        || term.conditions() == LwtRegion.NOWHERE
        || isCutOffFromConditions(term)) {
      return List.of();
    }
    if (term.conditions() == LwtRegion.REFUGE) {
      return atRefuge(work, term.stance() != RoutingMode.AWAY, Notice.INCOMPLETE);
    }
    var fallback = new Route(home, false, Notice.FALLBACK);
    if (term.stance() == RoutingMode.FALLBACK) {
      return List.of(fallback);
    }
    var regular = new Route(home, term.stance() != RoutingMode.HOME, noticeAtHome(term));
    return regular.spanning() && mayFallBackHome(term)
        ? List.of(regular, fallback)
        : List.of(regular);
  }

  private static Notice noticeAtHome(ModeLease term) {
    return term.isBehind() ? Notice.INCOMPLETE : Notice.NONE;
  }

  /** Whether conditions stay at a database that this node has left. A peer may still reach it. */
  boolean isCutOffFromConditions(ModeLease term) {
    return (term.stance() == RoutingMode.AWAY || term.stance() == RoutingMode.BOTH)
        && term.conditions() != LwtRegion.REFUGE
        && home.isDown();
  }

  /**
   * Whether a statement should skip a raised level that keeps failing, and take its fallback. A
   * write that cannot be repeated has no second try, so one failure counts.
   */
  boolean skips(Route route, RegionalWork<?> work, ModeLease term) {
    if (!route.spanning() || of(work, term).getLast().notice() != Notice.FALLBACK) {

      return false;
    }
    return work.isIdempotent()
        ? !breakerOf(work).tryAcquire()
        : ticker.nanos() - writeFailedNanos < AVOIDED.toNanos();
  }

  /** Reports whether a spanning attempt has found its replicas. */
  void recordSpanning(RegionalWork<?> work, boolean found) {
    if (found) {
      breakerOf(work).answered(0);
    } else {
      breakerOf(work).failed(0);
      if (work.isWrite()) {
        writeFailedNanos = ticker.nanos();
      }
    }
  }

  private AllRegionsBreaker breakerOf(RegionalWork<?> work) {
    return work.isWrite() ? spanningWrites : spanningReads;
  }

  private List<Route> atRefuge(RegionalWork<?> work, boolean spanning, Notice notice) {
    GuardedRemoteRegion refuge = remotes.getFirst();
    return work.isServedBy(refuge.region())
        ? List.of(new Route(refuge, spanning, notice))
        : List.of();
  }

  private List<Route> anywhere(RegionalWork<?> work, boolean spanning) {
    List<Route> routes = new ArrayList<>();
    for (GuardedRemoteRegion remote : remotes) {
      if (remote.isUsable() && !remote.isPassedOver() && work.isServedBy(remote.region())) {
        routes.add(new Route(remote, spanning, spanning ? Notice.NONE : Notice.INCOMPLETE));
      }
    }
    boolean stays = home.serves(new ChannelId(work.key()).place());
    routes.add(stays ? 0 : routes.size(), new Route(home, spanning, Notice.NONE));
    return routes;
  }
}
