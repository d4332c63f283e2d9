package dev.weir.chaos.failover;

import dev.weir.chaos.cluster.BlockingTasks;
import dev.weir.chaos.cluster.CqlPing;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.NodeBreakers;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.history.OperationStats;
import dev.weir.chaos.nemesis.TwoRegionCluster;
import dev.weir.chaos.workload.SessionBehaviour;
import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The database of eu is killed and started again: its nodes answer from us meanwhile. */
final class DatabaseKilled implements Drill {

  static final int NUMBER = 1;

  private static final double BACK_MILLIS = 10_000;
  private static final double OPEN_MILLIS = 1_000;
  private static final int STEPS = 2;
  private static final int PER_MILLE = 1_000;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  @Override
  public Finding run(TwoRegionCluster regions, DrillPlan plan, Ticker ticker)
      throws InterruptedException {
    SessionBehaviour behaviour = SessionBehaviour.settled(plan.thinks());
    try (Trial trial = new Trial(regions, plan, behaviour, NUMBER, ticker)) {
      trial.begin();
      trial.fault(() -> regions.cluster().killDatabase(regions.eu()));
      trial.require(
          !regions.cluster().isDatabaseRunning(regions.eu()), "the database was not killed");
      trial.pass(plan.hold());
      long answeredNanos = start(regions, trial);
      trial.awaitHome(answeredNanos);
      trial.stop();
      judgeOutage(trial);
      judgeOpening(regions, trial);
      judgeReturn(regions, trial, answeredNanos);
      return trial.conclude(Scenario.DATABASE_KILLED);
    }
  }

  /** Returns when it answers CQL, which is before all members see each other. */
  private static long start(TwoRegionCluster regions, Trial trial) {
    CompletableFuture<Void> started =
        CompletableFuture.runAsync(
            () -> regions.cluster().startDatabase(regions.eu()), BlockingTasks.THREADS);
    Eventually.await(
        "the database to answer",
        () -> started.isCompletedExceptionally() || CqlPing.answers(regions.eu()),
        trial.ticker());
    long answered = trial.nanos();
    started.join();
    return answered;
  }

  /** Of any outage of eu's database: few fail in its first second, and none later. */
  static void judgeOutage(Trial trial) {
    long fault = trial.faultNanos();
    long now = trial.nanos();
    OperationStats first = trial.eu(fault, fault + SECOND);
    trial.bar(
        ObjectiveResult.atMost(
            "failed in the first second", first.failed(), first.operations() / PER_MILLE));
    OperationStats later = trial.eu(fault + SECOND, now);
    trial.bar(ObjectiveResult.none("failed after the first second", later.failed()));
    trial.bar(ObjectiveResult.none("failed in us", trial.us(fault, now).failed()));
    trial.note("first second: " + first);
    trial.note("later:        " + later);
    trial.note("before:       " + trial.euBaseline());
  }

  /** By what the nodes of eu tell. */
  static void judgeOpening(TwoRegionCluster regions, Trial trial) {
    for (NodePlan node : regions.eu().nodes()) {
      OptionalLong opened =
          trial.transitions().stream()
              .filter(transition -> transition.node().equals(node.id().toString()))
              .filter(transition -> transition.region().equals(regions.eu().region().name()))
              .filter(NodeBreakers.Transition::isOpening)
              .mapToLong(transition -> transition.atMicros() - trial.faultMicros())
              .findFirst();
      String what = "breaker of " + node.id() + " opens";
      trial.bar(
          opened.isPresent()
              ? ObjectiveResult.withinMillis(what, opened.getAsLong() / 1_000.0, OPEN_MILLIS)
              : ObjectiveResult.holds(what, false, "it tells of no such move"));
    }
  }

  /** Back in time, and not all at once. */
  static void judgeReturn(TwoRegionCluster regions, Trial trial, long wellNanos)
      throws InterruptedException {
    ReturnDetector home = new ReturnDetector(trial.stop(), regions.eu().number());
    OptionalLong back = home.at(wellNanos, trial.nanos());
    if (back.isEmpty()) {
      trial.bar(ObjectiveResult.holds("back at home", false, "never"));
      return;
    }
    trial.bar(
        ObjectiveResult.withinMillis(
            "back at home after it answers", (back.getAsLong() - wellNanos) / 1e6, BACK_MILLIS));
    judgeSteps(trial, home, wellNanos, back.getAsLong());
  }

  static void judgeSteps(Trial trial, ReturnDetector home, long wellNanos, long backNanos) {
    int steps = home.steps(wellNanos, backNanos + Duration.ofSeconds(1).toNanos());
    trial.bar(
        ObjectiveResult.holds(
            "back in steps",
            steps >= STEPS,
            "%d half seconds with answers of both".formatted(steps)));
  }
}
