package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.AdminPort;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.Patience;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.nemesis.Guardian;
import dev.weir.node.admin.MemberView;
import dev.weir.node.admin.NodeView;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Faults that kill and restart processes. */
final class Kills {

  private Kills() {}

  private static void kill(Harm harm, NodePlan node) {
    harm.scene.cluster().kill(node.id());
    harm.saw("kill " + node.id(), !harm.scene.cluster().isRunning(node.id()), "it is gone");
  }

  /** F1: kills a random node. */
  static final class One extends Harm {

    One(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      kill(this, any(scene.nodes()));
    }

    @Override
    void heal() {
      scene.cluster().startNodes(scene.eu());
    }
  }

  /** F2: kills a channel's owner while many reads wait on its flight. */
  static final class Owner extends Harm {

    private static final int READERS = 400;
    private static final int LEAST_WAITERS = 100;

    /** After a longer pause the database counts as stalled and reads go to the remote region. */
    private static final Duration GATHERING = Duration.ofMillis(350);

    Owner(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      ChannelId channel = scene.crowd().channel(random);
      try (Guardian _ = scene.guard(scene.cluster().databasePid(scene.eu()))) {
        scene.cluster().pauseDatabase(scene.eu());
        for (int i = 0; i < READERS; i++) {
          scene.crowd().reads(scene.client(), channel);
        }
        Patience.holdsWithin(GATHERING, () -> waiters(busiest()) >= LEAST_WAITERS, scene.ticker());
        NodePlan owner = busiest();
        long waiting = waiters(owner);
        kill(this, owner);
        scene.cluster().resumeDatabase(scene.eu());
        saw(
            "readers wait for one flight",
            waiting >= LEAST_WAITERS,
            "%d at %s".formatted(waiting, owner.id()));
      }
    }

    private NodePlan busiest() {
      return scene.nodes().stream().max(Comparator.comparingLong(Owner::waiters)).orElseThrow();
    }

    private static long waiters(NodePlan node) {
      return (long) NodeMetrics.of(node).value("weir_flight_waiters");
    }

    @Override
    void heal() {
      scene.cluster().startNodes(scene.eu());
    }
  }

  /** F3: kills the coordinator during a view change. */
  static final class Coordinator extends Harm {

    Coordinator(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      NodeView view =
          AdminPort.PLAIN.get(
              scene.nodes().stream().map(NodePlan::admin).toList(), "/status", NodeView.class);
      String coordinator =
          view.members().stream()
              .filter(MemberView::coordinator)
              .map(MemberView::node)
              .findFirst()
              .orElse("nobody");
      List<NodePlan> others =
          scene.nodes().stream().filter(each -> !each.id().toString().equals(coordinator)).toList();
      saw("somebody coordinates", others.size() < scene.nodes().size(), coordinator);
      kill(this, any(others));
      scene.nodes().stream()
          .filter(each -> !others.contains(each))
          .forEach(each -> kill(this, each));
    }

    @Override
    void heal() {
      scene.cluster().startNodes(scene.eu());
    }
  }

  /** F6: restarts all nodes gracefully, one at a time. */
  static final class Rolling extends Harm {

    Rolling(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      for (RegionPlan region : List.of(scene.eu(), scene.regions().us())) {
        for (NodePlan node : region.nodes()) {
          long before = scene.cluster().pid(node.id());
          scene.cluster().stop(node.id());
          scene.cluster().start(region, node);
          long after = scene.cluster().pid(node.id());
          saw("restart " + node.id(), before != after, "%d, then %d".formatted(before, after));
        }
      }
    }

    @Override
    void heal() {
      scene.cluster().startNodes(scene.eu());
      scene.cluster().startNodes(scene.regions().us());
    }
  }

  /** F7: kills all nodes of a region. */
  static final class Region extends Harm {

    Region(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      scene.cluster().killNodes(scene.eu());
      saw(
          "kill all nodes of eu",
          scene.nodes().stream().noneMatch(node -> scene.cluster().isRunning(node.id())),
          "none is left");
    }

    @Override
    void heal() {
      scene.cluster().startNodes(scene.eu());
    }
  }

  /** F8: kills all nodes and databases. */
  static final class All extends Harm {

    All(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      List<RegionPlan> both = List.of(scene.eu(), scene.regions().us());
      both.forEach(scene.regions()::lose);
      saw(
          "kill everything",
          both.stream().noneMatch(scene.cluster()::isDatabaseRunning)
              && scene.regions().nodes().stream()
                  .noneMatch(node -> scene.cluster().isRunning(node.id())),
          "nothing is left");
    }

    @Override
    void heal() {
      scene.cluster().startDatabase(scene.eu());
      scene.cluster().startDatabase(scene.regions().us());
      scene.cluster().startNodes(scene.eu());
      scene.cluster().startNodes(scene.regions().us());
    }
  }
}
