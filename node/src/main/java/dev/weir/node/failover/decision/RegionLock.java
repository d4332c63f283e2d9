package dev.weir.node.failover.decision;

import dev.weir.messages.Ticker;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.topology.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's part in the lock whose modes are HOME and AWAY.
 *
 * <pre>
 *   to gain a right:  want it ─► write the claim ─► read all ─► still want it ─► hold it ─► term
 *   to give it up:    end the term ─► drain or revoke it ─► drop the right ─► write the claim
 * </pre>
 *
 * <p>A node wants no new right that another claim excludes. It awaits one call of the table at a
 * time, so a read always starts after the write that it confirms. Statements take no monitor.
 */
public final class RegionLock implements RegionDecision {

  private static final Logger log = LoggerFactory.getLogger(RegionLock.class);

  /** How long writes wait for the other nodes' breakers. */
  private static final long WAIT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long CALL_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private static final Duration POLL_WAITING = Duration.ofMillis(40);
  private static final Duration POLL_BLOCKED = Duration.ofMillis(150);
  private static final Duration POLL_BEHIND = Duration.ofMillis(500);
  private static final Duration POLL_AT_HOME = Duration.ofSeconds(5);

  private static final String UNREAD = "no answer yet";

  /**
   * What the node knows.
   *
   * @param claims as last read
   * @param problem why the last call of the table failed; empty if it succeeded
   */
  public record Status(Term term, Claims claims, Orders orders, Optional<String> problem) {}

  private final String node;
  private final Supplier<Orders> overrides;
  private final Ticker ticker;
  private final RandomGenerator random;
  private final Terms terms = new Terms();

  private Optional<ClaimTable> table = Optional.empty();
  private Orders orders = Orders.NONE;
  private boolean healthy;
  private boolean stopped;

  /** Whether the node has lost its database and can reach the refuge. */
  private boolean leaving;

  private long leavingSinceNanos;

  private long holder;
  private long version;
  private long absence;
  private long moved;

  /** The rights in the latest write. They include {@link #held}. */
  private Rights claimed = Rights.NONE;

  private Rights held = Rights.NONE;

  /** Whether the latest write is acknowledged. */
  private boolean stored;

  private Claims claims = Claims.NONE;

  /** Whether a read has succeeded since the last write, failure and start of {@link #leaving}. */
  private boolean fresh;

  private Optional<String> problem = Optional.of(UNREAD);
  private boolean calling;

  /** Numbers the calls, so that an answer after the timeout is ignored. */
  private long calls;

  private long calledNanos;

  /** Creates a node's part, which serves in BOTH until it is {@linkplain #connect connected}. */
  public RegionLock(
      NodeId node, Supplier<Orders> overrides, Ticker ticker, RandomGenerator random) {
    this.node = node.name();
    this.overrides = overrides;
    this.ticker = ticker;
    this.random = random;
    this.holder = random.nextLong();
    this.calledNanos = ticker.nanos() - POLL_AT_HOME.toNanos();
  }

  /** Starts to take part, with the next tick. */
  public synchronized void connect(ClaimTable refuge) {
    table = Optional.of(refuge);
  }

  @Override
  public Term enter() {
    return terms.enter();
  }

  @Override
  public Term current() {
    return terms.current();
  }

  @Override
  public synchronized void tick(boolean failedOver, boolean isHealthy, boolean refugeReachable) {
    boolean leaves = failedOver && refugeReachable;
    if (leaves && !leaving) {
      leavingSinceNanos = ticker.nanos();
      fresh = false;
    }
    leaving = leaves;
    healthy = isHealthy && !failedOver;
    orders = overrides.get();
    if (calling && ticker.nanos() - calledNanos >= CALL_TIMEOUT_NANOS) {
      calls++;
      calling = false;
      failed("no answer within 2 s");
    }
    advance();
  }

  @Override
  public synchronized boolean isIdle() {
    return !leaving && (problem.isPresent() || (held.equals(wanted()) && !isBlocked()));
  }

  private void advance() {
    if (stopped) {
      return;
    }
    Rights wanted = wanted();
    serveWith(orders.refugeLost() ? Rights.HOME : held.and(wanted));
    if (calling || table.isEmpty()) {
      return;
    }
    ClaimTable refuge = table.get();
    boolean changes = !stored || !wanted.equals(claimed);
    if (fresh && changes && terms.drainTo(wanted, isUrgent(), ticker.nanos())) {
      held = held.and(wanted);
      claimed = wanted;
      stored = false;
      fresh = false;
      call(refuge.write(nextClaim()), _ -> stored = true);
    } else if ((!fresh && problem.isEmpty())
        || ticker.nanos() - calledNanos >= pollInterval().toNanos()) {
      call(refuge.read(), seen -> learn(seen, refuge));
    }
  }

  /** Statements at a failed database may never end. */
  private boolean isUrgent() {
    return leaving && held.stance() != Stance.AWAY;
  }

  private Rights wanted() {
    if (orders.refugeLost() || (held.equals(Rights.HOME) && !leaving)) {
      return Rights.HOME;
    }
    Stance stance = wantedStance();
    boolean away = stance == Stance.AWAY && held.stance() == Stance.AWAY;
    Conditions conditions = wantedConditions(away);
    // Only a holder marks the conditions as moved, or a stale claim would justify itself.
    boolean atRefuge = conditions == Conditions.REFUGE && held.conditions() == Conditions.REFUGE;
    return new Rights(stance, conditions, away && atRefuge);
  }

  private Stance wantedStance() {
    // Only the refuge can give HOME back, so the node keeps it until the refuge has answered.
    if ((held.stance() == Stance.HOME && !(leaving && fresh))
        || (held.stance() == Stance.AWAY && !healthy)) {
      return held.stance();
    }
    if (leaving) {
      return claims.without(holder).allowAway() ? Stance.AWAY : Stance.WAITING;
    }
    if (claims.allowHome()) {
      return Stance.HOME;
    }
    return healthy || claimed.stance() == Stance.BOTH ? Stance.BOTH : Stance.WAITING;
  }

  private Conditions wantedConditions(boolean away) {
    boolean toRefuge =
        (away && orders.lost())
            || (held.conditions() != Conditions.HOME && claims.haveMovedConditions());
    Conditions place = toRefuge ? Conditions.REFUGE : Conditions.HOME;
    return held.conditions() == place || claims.without(holder).allowConditions(place)
        ? place
        : Conditions.NOWHERE;
  }

  /** Begins a new term, unless the current one fits these rights. */
  private void serveWith(Rights rights) {
    Stance stance = stanceWith(rights);
    boolean unmarked =
        stance == Stance.AWAY && rights.conditions() == Conditions.REFUGE && !rights.moved();
    Conditions conditions = unmarked ? Conditions.NOWHERE : rights.conditions();
    boolean behind = stance != Stance.HOME && claims.isBehind();
    Term old = terms.current();
    if (old.stance() == stance && old.conditions() == conditions && old.isBehind() == behind) {
      return;
    }
    terms.begin(new Term(stance, conditions, behind), ticker.nanos());
    if (old.stance() == Stance.AWAY && old.wasUsed()) {
      absence = version + 1;
      moved = old.conditions() == Conditions.REFUGE ? absence : moved;
    }
    if (stance == Stance.AWAY) {
      // Their statements wait for the lost database.
      terms.revoke(Stance.BOTH);
    }
    if (!stopped) {
      log.info(
          "CQL stance {}, conditions {}{}",
          Metric.labelValue(stance),
          Metric.labelValue(conditions),
          behind ? "; the region is behind" : "");
    }
  }

  private Stance stanceWith(Rights rights) {
    if (orders.refugeLost() || rights.stance() == Stance.AWAY) {
      return rights.stance();
    }
    // A node keeps HOME while it cannot reach the claims, so it has no switch to wait for.
    if (isWaiting() && (rights.stance() != Stance.HOME || problem.isEmpty())) {
      return Stance.WAITING;
    }
    return rights.stance() == Stance.HOME && !orders.evacuated() ? Stance.HOME : Stance.BOTH;
  }

  private boolean isWaiting() {
    return leaving && ticker.nanos() - leavingSinceNanos < WAIT_NANOS;
  }

  private boolean isBlocked() {
    return held.conditions() == Conditions.NOWHERE || (leaving && held.stance() != Stance.AWAY);
  }

  private Duration pollInterval() {
    if (isBlocked()) {
      return isWaiting() ? POLL_WAITING : POLL_BLOCKED;
    }
    return held.equals(Rights.HOME) && !claims.isBehind() ? POLL_AT_HOME : POLL_BEHIND;
  }

  /** An AWAY claim counts as an absence in advance, because its holder may crash. */
  private Claim nextClaim() {
    version++;
    return new Claim(
        holder,
        node,
        version,
        claimed.stance(),
        claimed.conditions(),
        claimed.stance() == Stance.AWAY ? version : absence,
        claimed.moved() ? version : moved,
        0);
  }

  private void learn(Claims seen, ClaimTable refuge) {
    claims = seen;
    fresh = true;
    Optional<Claim> own = seen.activeOf(holder);
    if (own.isEmpty() && (stored || !held.equals(Rights.NONE))) {
      log.warn("this node's claim was removed, by weir region forget or a node with the same id");
      dropRights();
      holder = random.nextLong();
    } else if (stored) {
      held = granted();
    }
    if (own.isPresent() && own.get().repaired() >= absence) {
      absence = 0;
      moved = 0;
    }
    tidy(refuge);
  }

  /** Keeps the rights that are held, because their terms may still be draining. */
  private Rights granted() {
    if (orders.refugeLost()) {
      boolean free = claims.allowHome() && claims.allowConditions(Conditions.HOME);
      return free && claimed.equals(Rights.HOME) ? claimed : held;
    }
    Rights won = claimed.and(wanted());
    return new Rights(
        won.stance() == Stance.WAITING ? held.stance() : won.stance(),
        won.conditions() == Conditions.NOWHERE ? held.conditions() : won.conditions(),
        won.moved() || held.moved());
  }

  /** Retires the claims of this node's earlier processes. The next read repeats a failed write. */
  private void tidy(ClaimTable refuge) {
    for (Claim claim : claims.without(holder).all()) {
      if (claim.isRetired() && !claim.isBehind()) {
        var _ = refuge.delete(claim.holder());
      } else if (!claim.isRetired() && claim.node().equals(node)) {
        var _ = refuge.write(claim.retired());
      }
    }
  }

  private void dropRights() {
    serveWith(Rights.NONE);
    terms.drainTo(Rights.NONE, true, ticker.nanos());
    held = Rights.NONE;
    claimed = Rights.NONE;
    stored = false;
  }

  private <T> void call(CompletionStage<T> request, Consumer<T> then) {
    long number = ++calls;
    calling = true;
    calledNanos = ticker.nanos();
    var _ =
        request.whenComplete((answer, failure) -> {
          synchronized (this) {
            if (number != calls || stopped) {
              return;
            }
            calling = false;
            if (failure == null) {
              problem = Optional.empty();
              then.accept(answer);
            } else {
              Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
              failed(String.valueOf((cause == null ? failure : cause).getMessage()));
            }
            advance();
          }
        });
  }

  private void failed(String reason) {
    if (problem.isEmpty()) {
      log.warn("cannot reach the region's claims in the refuge: {}", reason);
    }
    problem = Optional.of(reason);
    fresh = false;
  }

  /** Gives up all rights for good. Completes when the other nodes can see that. */
  public synchronized CompletionStage<?> stop() {
    stopped = true;
    dropRights();
    return version == 0
        ? CompletableFuture.completedFuture(true)
        : connected().write(nextClaim().retired());
  }

  public synchronized Status status() {
    return new Status(terms.current(), claims, orders, problem);
  }

  /**
   * Takes an operator's word that a repair has run since {@link Claims#outage} showed this number.
   * Completes with false if the region is behind for another outage.
   */
  public CompletionStage<Boolean> markRepaired(int outage) {
    ClaimTable refuge = connected();
    return refuge
        .read()
        .thenCompose(seen ->
            seen.outage().equals(OptionalInt.of(outage))
                ? refuge.markRepaired(seen.unrepaired()).thenApply(_ -> readAgain())
                : CompletableFuture.completedFuture(!seen.isBehind()));
  }

  /** Takes an operator's word that a node is dead. Completes with false if it has no claim. */
  public CompletionStage<Boolean> forget(String dead) {
    ClaimTable refuge = connected();
    return refuge
        .read()
        .thenCompose(seen -> {
          CompletionStage<Boolean> done = CompletableFuture.completedFuture(false);
          for (Claim claim : seen.active()) {
            if (claim.node().equals(dead)) {
              done = done.thenCombine(refuge.write(claim.retired()), (_, _) -> readAgain());
            }
          }
          return done;
        });
  }

  private synchronized boolean readAgain() {
    fresh = false;
    advance();
    return true;
  }

  private synchronized ClaimTable connected() {
    return table.orElseThrow();
  }
}
