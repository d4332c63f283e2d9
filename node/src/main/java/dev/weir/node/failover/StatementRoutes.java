package dev.weir.node.failover;

import dev.weir.node.failover.Failover.FailoverContext;
import dev.weir.node.failover.RegionalWork.Reach;
import dev.weir.node.failover.decision.Conditions;
import dev.weir.node.failover.decision.Stance;
import dev.weir.node.failover.decision.Term;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.List;

/** Where a CQL statement may run, by its level, the breakers and the region's decision. */
final class StatementRoutes {

  /**
   * One way to run a statement.
   *
   * @param spanning see {@link RegionalWork}
   * @param incomplete whether the answer may lack another region's last writes
   */
  record Route(GuardedRegion region, boolean spanning, boolean incomplete) {
    boolean isHome() {
      return region instanceof GuardedLocalRegion;
    }
  }

  private final GuardedLocalRegion home;
  private final List<GuardedRemoteRegion> remotes;

  StatementRoutes(FailoverContext context) {
    this.home = context.local();
    this.remotes = context.remotes();
  }

  static boolean followsDecision(RegionalWork<?> work) {
    return work.reach() == Reach.STANCE || work.reach() == Reach.CONDITION;
  }

  /** Whether failover concerns the statement at all. */
  boolean mayLeave(RegionalWork<?> work) {
    return remotes.stream()
        .limit(followsDecision(work) ? 1 : remotes.size())
        .anyMatch(remote -> work.mayHaveReplicasIn(remote.region()));
  }

  /** Returns the routes that keep the statement's promise, best first. */
  List<Route> of(RegionalWork<?> work, Term term) {
    return switch (work.reach()) {
      case ANY_REPLICA, ANY_COORDINATOR -> anywhere(work, false);
      case STANCE ->
          switch (term.stance()) {
            case HOME -> List.of(new Route(home, false, false));
            case WAITING -> whileWaiting(work);
            case AWAY -> atRefuge(work, false, true);
            case BOTH -> spanning(work);
          };
      case CONDITION -> ofCondition(work, term);
    };
  }

  /**
   * A quorum of every region is right whatever the region decides, so a read tries it at once. The
   * local coordinator keeps the read off the other region's threads, which the switch needs. A
   * write waits, because a dead database would leave its outcome unknown.
   */
  private List<Route> whileWaiting(RegionalWork<?> work) {
    return work.isWrite() ? List.of() : List.of(new Route(home, true, false));
  }

  /**
   * Unless the region is evacuated, a second coordinator would most likely wait for dead replicas.
   */
  private List<Route> spanning(RegionalWork<?> work) {
    List<Route> routes = anywhere(work, true);
    return routes.getFirst().isHome() || home.isFailedOver() ? routes.subList(0, 1) : routes;
  }

  /** A condition reads only its own region's replicas, whatever the level of its write. */
  private List<Route> ofCondition(RegionalWork<?> work, Term term) {
    boolean spanning = term.stance() == Stance.BOTH;
    if (term.conditions() == Conditions.HOME
        && !isCutOffFromConditions(term)
        && (spanning || term.stance() == Stance.HOME)) {
      return List.of(new Route(home, spanning, term.isBehind()));
    }
    return term.conditions() == Conditions.REFUGE && (spanning || term.stance() == Stance.AWAY)
        ? atRefuge(work, spanning, true)
        : List.of();
  }

  /** Whether conditions stay at a database that this node has left. A peer may still reach it. */
  boolean isCutOffFromConditions(Term term) {
    return switch (term.stance()) {
      case AWAY -> term.conditions() != Conditions.REFUGE;
      case BOTH ->
          term.conditions() == Conditions.HOME && home.isFailedOver() && !home.mayBeLastResort();
      case HOME, WAITING -> false;
    };
  }

  private List<Route> atRefuge(RegionalWork<?> work, boolean spanning, boolean incomplete) {
    GuardedRemoteRegion refuge = remotes.getFirst();
    return work.isServedBy(refuge.region())
        ? List.of(new Route(refuge, spanning, incomplete))
        : List.of();
  }

  private List<Route> anywhere(RegionalWork<?> work, boolean spanning) {
    List<Route> routes = new ArrayList<>();
    for (GuardedRemoteRegion remote : remotes) {
      if (remote.isUsable() && !remote.isPassedOver() && work.isServedBy(remote.region())) {
        routes.add(new Route(remote, spanning, !spanning));
      }
    }
    boolean stays = home.serves(new ChannelId(work.key()).place());
    routes.add(stays ? 0 : routes.size(), new Route(home, spanning, false));
    return routes;
  }
}
