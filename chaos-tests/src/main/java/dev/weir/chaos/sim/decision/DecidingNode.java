package dev.weir.chaos.sim.decision;

import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.chaos.sim.kernel.SeededRandom;
import dev.weir.node.failover.decision.Conditions;
import dev.weir.node.failover.decision.Orders;
import dev.weir.node.failover.decision.RegionLock;
import dev.weir.node.failover.decision.Stance;
import dev.weir.node.failover.decision.Term;
import dev.weir.topology.NodeId;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A node around the production {@link RegionLock}. Its breaker and its knowledge of the overrides
 * lag behind at random. Statements succeed whatever the breaker says, as on a slow database.
 */
final class DecidingNode {

  private static final long MILLI = 1_000_000;

  private final NodeId id;
  private final EventQueue events;
  private final RandomGenerator random;
  private final SimClaimReplicas replicas;
  private final DataCentres data;
  private final Supplier<Orders> orders;

  private Optional<RegionLock> process = Optional.empty();
  private Orders known = Orders.NONE;
  private boolean hasDatabase = true;
  private boolean linked = true;
  private boolean writesLate;
  private boolean failedOver;
  private boolean healthy;
  private long pausedUntilNanos;

  DecidingNode(
      NodeId id,
      EventQueue events,
      RandomGenerator random,
      SimClaimReplicas replicas,
      DataCentres data,
      Supplier<Orders> orders) {
    this.id = id;
    this.events = events;
    this.random = random;
    this.replicas = replicas;
    this.data = data;
    this.orders = orders;
  }

  NodeId id() {
    return id;
  }

  Optional<RegionLock> process() {
    return process;
  }

  boolean hasFailedOver() {
    return failedOver;
  }

  void setDatabase(boolean reachable) {
    hasDatabase = reachable;
  }

  void setLinked(boolean isLinked) {
    linked = isLinked;
  }

  /** Lets its reads of the claims succeed, while its writes fail and take effect later. */
  void setWritesLate(boolean late) {
    writesLate = late;
  }

  void setPaused(long nanos) {
    pausedUntilNanos = events.nanos() + nanos;
  }

  /** Starts a process, whose breaker is closed whatever the database does. */
  void start() {
    if (process.isPresent()) {
      return;
    }
    RegionLock lock = new RegionLock(id, () -> known, events.ticker(), random);
    process = Optional.of(lock);
    failedOver = false;
    healthy = true;
    lock.connect(replicas.through(() -> linked, () -> writesLate, task -> after(0, lock, task)));
    tick(lock);
  }

  void stop(boolean cleanly) {
    process.filter(_ -> cleanly).ifPresent(RegionLock::stop);
    process = Optional.empty();
  }

  private void after(long nanos, RegionLock lock, Runnable task) {
    events.after(
        nanos,
        () -> {
          if (events.nanos() < pausedUntilNanos) {
            after(pausedUntilNanos - events.nanos(), lock, task);
          } else if (process.equals(Optional.of(lock))) {
            task.run();
          }
        });
  }

  private void tick(RegionLock lock) {
    if (random.nextInt(3) == 0) {
      healthy = hasDatabase && !failedOver;
      failedOver = !hasDatabase;
    }
    if (random.nextInt(8) == 0) {
      if (known.lost() != orders.get().lost()) {
        data.learnedLost(!known.lost());
      }
      known = orders.get();
    }
    lock.tick(failedOver, healthy, linked || random.nextBoolean());
    long sleepNanos = random.nextLong(20, lock.isIdle() ? 250 : 80) * MILLI;
    if (random.nextBoolean()) {
      after(random.nextLong(sleepNanos), lock, () -> serve(lock));
    }
    after(sleepNanos, lock, () -> tick(lock));
  }

  private void serve(RegionLock lock) {
    Term term = lock.enter();
    if (term.stance() == Stance.WAITING) {
      term.leave();
      return;
    }
    long recentLock = events.nanos() / (200 * MILLI) - SeededRandom.logUniform(random, 1, 100);
    Runnable answer =
        term.conditions() != Conditions.NOWHERE && random.nextBoolean()
            ? data.takeLock(recentLock, term)
            : data.readAndWrite(term.stance());
    long mostMillis = random.nextInt(10) == 0 ? 8_000 : 300;
    after(
        SeededRandom.logUniform(random, 1, mostMillis) * MILLI,
        lock,
        () -> {
          if (!term.isRevoked()) {
            answer.run();
          }
          term.leave();
        });
  }
}
