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

/**
 * Lists the regions where a CQL statement may run. The list depends on its consistency level, the
 * circuit breakers and the node's {@link RoutingMode}. An <i>each-quorum</i> route raises a {@code
 * LOCAL_*} level to a quorum in every region. A <i>fallback</i> route may miss the level's
 * guarantee, so its answer is marked.
 */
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
   * @param eachQuorum see {@link RegionalWork}
   */
  record Route(GuardedRegion region, boolean eachQuorum, Notice notice) {
    boolean isLocal() {
      return region instanceof GuardedLocalRegion;
    }
  }

  private final GuardedLocalRegion localRegion;
  private final List<GuardedRemoteRegion> remotes;

  private final RegionDecision decision;

  /** Reads have their own breaker, because on ScyllaDB they need every replica. */
  private final AllRegionsBreaker eachQuorumReads;

  private final AllRegionsBreaker eachQuorumWrites;
  private final Ticker ticker;
  private volatile long writeFailedNanos;

  StatementRoutes(FailoverContext context, RegionDecision decision) {
    this.decision = decision;
    this.ticker = context.ticker();
    this.writeFailedNanos = ticker.nanos() - AVOIDED.toNanos();
    this.eachQuorumReads = new AllRegionsBreaker(Deadline.MAX, context.ticker());
    this.eachQuorumWrites = new AllRegionsBreaker(Deadline.MAX, context.ticker());
    this.localRegion = context.local();
    this.remotes = context.remotes();
  }

  static boolean followsDecision(RegionalWork<?> work) {
    return work.reach() != Reach.ANY_REPLICA && work.reach() != Reach.ANY_COORDINATOR;
  }

  boolean allowsFallbacks(RegionalWork<?> work) {
    return decision.allowsFallbacks() && work.mayFallBack();
  }

  /** Whether failover concerns the statement at all. */
  boolean mayLeave(RegionalWork<?> work) {
    return remotes.stream()
        .limit(followsDecision(work) ? 1 : remotes.size())
        .anyMatch(remote -> work.mayHaveReplicasIn(remote.region()));
  }

  /**
   * Returns the routes that keep the consistency level's guarantee, best first, and then its
   * fallbacks.
   */
  List<Route> of(RegionalWork<?> work, ModeLease modeLease) {
    return switch (work.reach()) {
      case ANY_REPLICA, ANY_COORDINATOR -> anywhere(work, false);
      case LOCAL_REPLICA -> withFallbacks(ofOneReplica(work, modeLease), work, modeLease);
      case ROUTING_MODE ->
          withFallbacks(ofRoutingMode(work, modeFor(work, modeLease)), work, modeLease);
      case LWT -> ofLwt(work, modeLease);
    };
  }

  /**
   * Returns the mode that routes a statement. After a table's grace period, a read in both regions
   * could bring deleted rows back. If that read has no fallback, the failover region serves it.
   */
  private RoutingMode modeFor(RegionalWork<?> work, ModeLease modeLease) {
    boolean staysAway =
        modeLease.routingMode() == RoutingMode.BOTH
            && modeLease.needsRepair()
            && !work.isWrite()
            && !allowsFallbacks(work)
            && work.keyspaces().stream().anyMatch(decision::isKnownExpired);
    return staysAway ? RoutingMode.AWAY : modeLease.routingMode();
  }

  private List<Route> ofRoutingMode(RegionalWork<?> work, RoutingMode routingMode) {
    return switch (routingMode) {
      case HOME -> List.of(new Route(localRegion, false, Notice.NONE));
      case WAITING, FALLBACK -> List.of();
      case AWAY -> atFailoverRegion(work, false, Notice.INCOMPLETE);
      case BOTH -> eachQuorum(work);
    };
  }

  private List<Route> ofOneReplica(RegionalWork<?> work, ModeLease modeLease) {
    if (modeLease.routingMode() != RoutingMode.BOTH
        && modeLease.routingMode() != RoutingMode.WAITING) {
      return ofRoutingMode(work, modeLease.routingMode());
    }
    if (decision.isDeclaredLost() && modeLease.needsRepair()) {
      return ofRoutingMode(work, RoutingMode.AWAY);
    }
    return anywhere(work, false).stream()
        .map(route ->
            route.isLocal() ? new Route(localRegion, false, localNotice(modeLease)) : route)
        .toList();
  }

  /**
   * Adds the routes whose answers get the fallback mark, if those are allowed. A write never falls
   * back to the failover region, because no journal would bring it to the local database. A read
   * starts in the region that most likely has the latest writes.
   */
  private List<Route> withFallbacks(
      List<Route> regular, RegionalWork<?> work, ModeLease modeLease) {
    if (!allowsFallbacks(work)) {
      return regular;
    }
    List<Route> routes = new ArrayList<>(regular);
    if (modeLease.routingMode() != RoutingMode.HOME && mayFallBackToLocal(modeLease)) {
      routes.add(new Route(localRegion, false, Notice.FALLBACK));
    }
    if (!work.isWrite()
        && modeLease.routingMode() != RoutingMode.AWAY
        && remotes.getFirst().isUsable()) {
      boolean first =
          localRegion.isDown()
              || (modeLease.routingMode() == RoutingMode.BOTH && modeLease.needsRepair());
      routes.addAll(
          first ? regular.size() : routes.size(), atFailoverRegion(work, false, Notice.FALLBACK));
    }
    return routes;
  }

  /**
   * Whether the local database may serve as a fallback. One that is down would leave a write's
   * outcome unknown, so it serves only in the mode FALLBACK, where no failover can follow.
   */
  private boolean mayFallBackToLocal(ModeLease modeLease) {
    return decision.allowsFallbacks()
        && !decision.isDeclaredLost()
        && (modeLease.routingMode() == RoutingMode.FALLBACK || !localRegion.isDown());
  }

  /**
   * Returns the routes of an each-quorum attempt. There is only one unless the region is evacuated,
   * because a second coordinator would most likely wait for the same dead replicas.
   */
  private List<Route> eachQuorum(RegionalWork<?> work) {
    List<Route> routes = anywhere(work, true);
    return routes.getFirst().isLocal() || localRegion.isDown() ? routes.subList(0, 1) : routes;
  }

  /**
   * Returns an LWT's routes, which all lead to the one region that runs LWTs; none if it has to
   * wait. An LWT reads only that region's replicas, whatever the level of its write.
   */
  private List<Route> ofLwt(RegionalWork<?> work, ModeLease modeLease) {
    if (modeLease.routingMode() == RoutingMode.WAITING
        || modeLease.lwtRegion() == LwtRegion.NOWHERE
        || isCutOffFromLwtRegion(modeLease)) {
      return List.of();
    }
    if (modeLease.lwtRegion() == LwtRegion.REFUGE) {
      return atFailoverRegion(work, modeLease.routingMode() != RoutingMode.AWAY, Notice.INCOMPLETE);
    }
    var fallback = new Route(localRegion, false, Notice.FALLBACK);
    if (modeLease.routingMode() == RoutingMode.FALLBACK) {
      return work.mayFallBack() ? List.of(fallback) : List.of();
    }
    var regular =
        new Route(localRegion, modeLease.routingMode() != RoutingMode.HOME, localNotice(modeLease));
    return regular.eachQuorum() && work.mayFallBack() && mayFallBackToLocal(modeLease)
        ? List.of(regular, fallback)
        : List.of(regular);
  }

  private static Notice localNotice(ModeLease modeLease) {
    return modeLease.needsRepair() ? Notice.INCOMPLETE : Notice.NONE;
  }

  /**
   * Whether LWTs must run at the local database, although this node finds it down. A peer may still
   * reach it.
   */
  boolean isCutOffFromLwtRegion(ModeLease modeLease) {
    return (modeLease.routingMode() == RoutingMode.AWAY
            || modeLease.routingMode() == RoutingMode.BOTH)
        && modeLease.lwtRegion() != LwtRegion.REFUGE
        && localRegion.isDown();
  }

  /**
   * Whether a statement should skip a raised level, and take its fallback. That holds if the level
   * keeps failing, or could bring deleted rows back. A write that cannot be repeated has no second
   * try, so one failure counts.
   */
  boolean skips(Route route, RegionalWork<?> work, ModeLease modeLease) {
    if (!route.eachQuorum() || of(work, modeLease).getLast().notice() != Notice.FALLBACK) {
      return false;
    }
    if (!work.isWrite()
        && modeLease.needsRepair()
        && work.keyspaces().stream().anyMatch(decision::mayHaveExpired)) {
      return true;
    }
    return work.isIdempotent()
        ? !breakerOf(work).tryAcquire()
        : ticker.nanos() - writeFailedNanos < AVOIDED.toNanos();
  }

  /** Reports whether an each-quorum attempt has found its replicas. */
  void recordEachQuorum(RegionalWork<?> work, boolean found) {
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
    return work.isWrite() ? eachQuorumWrites : eachQuorumReads;
  }

  private List<Route> atFailoverRegion(RegionalWork<?> work, boolean eachQuorum, Notice notice) {
    GuardedRemoteRegion failoverRegion = remotes.getFirst();
    return work.isServedBy(failoverRegion.region())
        ? List.of(new Route(failoverRegion, eachQuorum, notice))
        : List.of();
  }

  private List<Route> anywhere(RegionalWork<?> work, boolean eachQuorum) {
    List<Route> routes = new ArrayList<>();
    for (GuardedRemoteRegion remote : remotes) {
      if (remote.isUsable() && !remote.isPassedOver() && work.isServedBy(remote.region())) {
        routes.add(new Route(remote, eachQuorum, eachQuorum ? Notice.NONE : Notice.INCOMPLETE));
      }
    }
    boolean stays = localRegion.serves(new ChannelId(work.key()).place());
    routes.add(stays ? 0 : routes.size(), new Route(localRegion, eachQuorum, Notice.NONE));
    return routes;
  }
}
