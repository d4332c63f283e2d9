package dev.weir.chaos.sim.decision;

import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.chaos.sim.kernel.SeededRandom;
import dev.weir.node.region.failover.decision.Claim;
import dev.weir.node.region.failover.decision.ClaimTable;
import dev.weir.node.region.failover.decision.Claims;
import dev.weir.node.region.failover.decision.LwtRegion;
import dev.weir.node.region.failover.decision.RoutingMode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Simulates the table of claims, in which each node records where it runs {@code LOCAL_*}
 * statements. The table has three replicas, and quorum reads repair what they return. While the
 * failover region is flaky, messages are lost or arrive up to 20 s late.
 */
final class SimClaimReplicas {

  private static final int QUORUM = 2;
  private static final long MAX_LATE_NANOS = Duration.ofSeconds(20).toNanos();
  private static final long DELETED = Long.MAX_VALUE;

  private final EventQueue events;
  private final RandomGenerator random;
  private final long hopNanos;
  private final List<Map<Long, Claim>> replicas =
      List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  private boolean flaky;

  SimClaimReplicas(EventQueue events, RandomGenerator random) {
    this.events = events;
    this.random = random;
    this.hopNanos = SeededRandom.logUniform(random, 200_000, 60_000_000);
  }

  /** The highest latency of a message without faults. */
  long hopNanos() {
    return hopNanos;
  }

  void setFlaky(boolean isFlaky) {
    flaky = isFlaky;
  }

  /** Returns the table as one process reaches it. Its answers arrive through {@code process}. */
  ClaimTable through(BooleanSupplier linked, BooleanSupplier writesLate, Executor process) {
    return new ClaimTable() {
      @Override
      public CompletionStage<Claims> read() {
        return call(done -> select(_ -> true, done));
      }

      @Override
      public CompletionStage<Claims> read(Set<Long> holders) {
        return call(done -> select(holders::contains, done));
      }

      @Override
      public CompletionStage<?> write(Claim claim) {
        return put(List.of(claim.withRepaired(0)));
      }

      @Override
      public CompletionStage<?> markRepaired(List<Claim> claims) {
        return put(claims.stream().map(each -> blank(each.holder(), 0, each.outage())).toList());
      }

      @Override
      public CompletionStage<?> delete(long holder) {
        return put(List.of(blank(holder, DELETED, 0)));
      }

      private CompletionStage<Boolean> put(List<Claim> rows) {
        if (writesLate.getAsBoolean() || (flaky && random.nextBoolean())) {
          events.after(
              SeededRandom.logUniform(random, hopNanos, MAX_LATE_NANOS),
              () -> store(rows, () -> {}));
          return CompletableFuture.failedFuture(new IOException("the outcome is unknown"));
        }
        return call(done -> store(rows, () -> done.accept(true)));
      }

      private <T> CompletionStage<T> call(Consumer<Consumer<T>> statement) {
        if (!linked.getAsBoolean()) {
          return CompletableFuture.failedFuture(new IOException("the link is cut"));
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (flaky && random.nextInt(5) == 0) {
          send(() -> process.execute(() -> answer.completeExceptionally(new IOException("reset"))));
        }
        statement.accept(result -> send(() -> process.execute(() -> answer.complete(result))));
        return answer;
      }
    };
  }

  private void select(Predicate<Long> holders, Consumer<Claims> done) {
    List<Map<Long, Claim>> copies = new ArrayList<>();
    onQuorum(
        replica -> {
          Map<Long, Claim> copy = new TreeMap<>(replica);
          copy.keySet().removeIf(holders.negate());
          copies.add(copy);
        },
        () -> {
          Map<Long, Claim> merged = new TreeMap<>(copies.getFirst());
          merge(merged, copies.getLast().values());
          Claims claims =
              new Claims(
                  merged.values().stream()
                      .filter(row -> row.version() > 0 && row.version() != DELETED)
                      .toList());
          if (copies.getFirst().equals(copies.getLast())) {
            done.accept(claims);
          } else {
            store(merged.values(), () -> done.accept(claims));
          }
        });
  }

  private void store(Collection<Claim> rows, Runnable done) {
    onQuorum(replica -> merge(replica, rows), done);
  }

  private void onQuorum(Consumer<Map<Long, Claim>> visit, Runnable done) {
    AtomicInteger visited = new AtomicInteger();
    for (Map<Long, Claim> replica : replicas) {
      send(() -> {
        visit.accept(replica);
        if (visited.incrementAndGet() == QUORUM) {
          done.run();
        }
      });
    }
  }

  private void send(Runnable arrival) {
    if (!flaky || random.nextInt(3) > 0) {
      events.after(random.nextLong(hopNanos), arrival);
    } else if (random.nextInt(4) > 0) {
      events.after(SeededRandom.logUniform(random, hopNanos, MAX_LATE_NANOS), arrival);
    }
  }

  private static void merge(Map<Long, Claim> replica, Collection<Claim> rows) {
    for (Claim row : rows) {
      replica.merge(
          row.holder(),
          row,
          (old, next) ->
              (next.version() > old.version() ? next : old)
                  .withRepaired(Math.max(old.repaired(), next.repaired())));
    }
  }

  private static Claim blank(long holder, long version, long repaired) {
    return new Claim(holder, "", version, RoutingMode.WAITING, LwtRegion.NOWHERE, 0, 0, repaired);
  }
}
