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
 *
 * <p>With {@code cql.failover: auto}, the stance lasts only as long as a {@link ClaimLease}. The
 * node renews it by the same write and read.
 */
public final class RegionLock implements RegionDecision {

  private static final Logger log = LoggerFactory.getLogger(RegionLock.class);

  /**
   * How long writes wait for the other nodes' probes. With leases it takes twice as long to tell a
   * dead node.
   */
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
  public record Status(ModeLease term, Claims claims, Orders orders, Optional<String> problem) {}

  private record Tables(ClaimTable claims, JournalTable journal) {}

  private final String node;
  private final boolean leased;
  private final ClaimExpiry expiry = new ClaimExpiry();
  private final Supplier<Orders> overrides;
  private final Ticker ticker;
  private final RandomGenerator random;
  private final ModeLeases terms;

  private Optional<Tables> tables = Optional.empty();
  private volatile Orders orders = Orders.NONE;
  private boolean healthy;
  private boolean stopped;

  /** Whether the node has lost its database and can reach the refuge. */
  private boolean leaving;

  private long leavingSinceNanos;

  private long holder;
  private long version;
  private long absence;
  private long moved;
  private boolean journalExists;
  private ClaimLease lease;
  private ClaimLease termLease = ClaimLease.ENDLESS;

  /** When the latest write started. */
  private long writtenNanos;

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

  /**
   * Creates a node's part, which has no rights until it is {@linkplain #connect connected}.
   *
   * @param leased true for {@code cql.failover: auto}
   */
  public RegionLock(
      NodeId node,
      boolean leased,
      Supplier<Orders> overrides,
      Ticker ticker,
      RandomGenerator random) {
    this.leased = leased;
    this.lease = leased ? ClaimLease.lapsed(ticker) : ClaimLease.ENDLESS;
    this.terms = new ModeLeases(leased ? RoutingMode.FALLBACK : RoutingMode.BOTH);
    this.node = node.name();
    this.overrides = overrides;
    this.ticker = ticker;
    this.random = random;
    this.holder = random.nextLong();
    this.calledNanos = ticker.nanos() - POLL_AT_HOME.toNanos();
  }

  /** Starts to take part, with the next tick. */
  public synchronized void connect(ClaimTable claimTable, JournalTable journal) {
    tables = Optional.of(new Tables(claimTable, journal));
  }

  @Override
  public ModeLease enter(boolean writes) {
    return terms.enter(writes);
  }

  @Override
  public boolean allowsFallbacks() {
    return leased;
  }

  @Override
  public boolean isDeclaredLost() {
    return orders.lost();
  }

  @Override
  public ModeLease current() {
    return terms.current();
  }

  @Override
  public synchronized void tick(boolean down, boolean isHealthy, boolean refugeReachable) {
    boolean leaves = down && refugeReachable;
    if (leaves && !leaving) {
      leavingSinceNanos = ticker.nanos();
      fresh = false;
    }
    leaving = leaves;
    healthy = isHealthy && !down;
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
    if (!lease.isValid()) {
      held = held.withoutStance();
    }
    Rights wanted = wanted();
    serveWith(orders.refugeLost() ? Rights.HOME : held.and(wanted));
    if (calling || tables.isEmpty()) {
      return;
    }
    boolean changes = !stored || !wanted.equals(claimed);
    if (fresh && changes && terms.drainTo(wanted, isUrgent(), ticker.nanos())) {
      held = held.and(wanted);
      write(wanted);
    } else if (fresh && leased && ticker.nanos() - writtenNanos >= ClaimLease.RENEWAL.toNanos()) {
      write(claimed);
    } else if ((!fresh && problem.isEmpty())
        || ticker.nanos() - calledNanos >= pollInterval().toNanos()) {
      long startNanos = ticker.nanos();
      call(read(), seen -> learn(seen, startNanos));
    }
  }

  private void write(Rights rights) {
    if (journalExists && absence == 0 && claimed.stance() != RoutingMode.AWAY) {
      version |= Claim.JOURNALED;
    }
    version |= leased ? Claim.LEASED : 0;
    claimed = rights;
    stored = false;
    fresh = false;
    writtenNanos = ticker.nanos();
    call(connected().claims().write(nextClaim()), _ -> stored = true);
  }

  /**
   * Also looks for the journal's table until it is found, so that the first claim can promise a
   * journal.
   */
  private CompletionStage<Claims> read() {
    CompletionStage<Claims> read = connected().claims().read();
    return journalExists
        ? read
        : read.thenCombine(
            connected().journal().exists().thenAccept(this::noteJournal), (seen, _) -> seen);
  }

  private synchronized void noteJournal(boolean exists) {
    journalExists |= exists;
  }

  /** Statements at a failed database may never end. */
  private boolean isUrgent() {
    return leaving && held.stance() != RoutingMode.AWAY;
  }

  private Rights wanted() {
    if (orders.refugeLost() || (held.equals(Rights.HOME) && !leaving)) {
      return Rights.HOME;
    }
    RoutingMode stance = wantedStance();
    boolean away = stance == RoutingMode.AWAY && held.stance() == RoutingMode.AWAY;
    LwtRegion conditions = wantedConditions(away);
    // Only a holder marks the conditions as moved, or a stale claim would justify itself.
    boolean atRefuge = conditions == LwtRegion.REFUGE && held.conditions() == LwtRegion.REFUGE;
    return new Rights(stance, conditions, away && atRefuge);
  }

  private RoutingMode wantedStance() {
    // Only the refuge can give HOME back, so the node keeps it until the refuge has answered.
    if ((held.stance() == RoutingMode.HOME && !(leaving && fresh))
        || (held.stance() == RoutingMode.AWAY && !healthy)) {
      return held.stance();
    }
    if (leaving) {
      return claims.without(holder).allowAway() ? RoutingMode.AWAY : RoutingMode.WAITING;
    }
    if (claims.allowHome()) {
      return RoutingMode.HOME;
    }
    return healthy || claimed.stance() == RoutingMode.BOTH ? RoutingMode.BOTH : RoutingMode.WAITING;
  }

  private LwtRegion wantedConditions(boolean away) {
    boolean toRefuge =
        (away && orders.lost())
            || (held.conditions() != LwtRegion.HOME && claims.haveMovedConditions());
    LwtRegion place = toRefuge ? LwtRegion.REFUGE : LwtRegion.HOME;
    return held.conditions() == place || claims.without(holder).allowConditions(place)
        ? place
        : LwtRegion.NOWHERE;
  }

  /** Begins a new term, unless the current one fits these rights. */
  private void serveWith(Rights rights) {
    RoutingMode stance = stanceWith(rights);
    boolean unmarked =
        stance == RoutingMode.AWAY && rights.conditions() == LwtRegion.REFUGE && !rights.moved();
    LwtRegion conditions = unmarked ? LwtRegion.NOWHERE : rights.conditions();
    boolean behind = stance != RoutingMode.HOME && claims.isBehind();
    ModeLease old = terms.current();
    if (old.stance() == stance
        && old.conditions() == conditions
        && old.isBehind() == behind
        && leaseFor(stance).equals(termLease)) {
      return;
    }
    termLease = leaseFor(stance);
    terms.begin(
        new ModeLease(stance, conditions, behind, termLease::isValid, journalFor(stance)),
        ticker.nanos());
    // A database that was declared lost may return empty, so it needs a repair even without writes.
    if (old.stance() == RoutingMode.AWAY
        && (old.hadWrites() || orders.lost() || old.conditions() == LwtRegion.REFUGE)) {
      absence = version + 1;
      moved = old.conditions() == LwtRegion.REFUGE ? absence : moved;
    }
    if (stance == RoutingMode.AWAY) {
      // Their statements wait for the lost database.
      terms.revoke(RoutingMode.BOTH);
    }
    if (!stopped) {
      log.info(
          "CQL stance {}, conditions {}{}",
          Metric.labelValue(stance),
          Metric.labelValue(conditions),
          behind ? "; the region is behind" : "");
    }
  }

  private ClaimLease leaseFor(RoutingMode stance) {
    return stance.needsLock() && !orders.refugeLost() ? lease : ClaimLease.ENDLESS;
  }

  private ModeLease.Journal journalFor(RoutingMode stance) {
    return stance == RoutingMode.AWAY && (version & Claim.JOURNALED) != 0
        ? new JournalWriter(connected().journal(), holder, version)
        : ModeLease.Journal.NONE;
  }

  private RoutingMode stanceWith(Rights rights) {
    if (orders.refugeLost() || rights.stance() == RoutingMode.AWAY) {
      return rights.stance();
    }
    if (!lease.isValid() && !orders.lost()) {
      return RoutingMode.FALLBACK;
    }
    // A node keeps HOME while it cannot reach the claims, so it has no switch to wait for.
    if (isWaiting() && (rights.stance() != RoutingMode.HOME || problem.isEmpty())) {
      return RoutingMode.WAITING;
    }
    return rights.stance() == RoutingMode.HOME && !orders.evacuated()
        ? RoutingMode.HOME
        : RoutingMode.BOTH;
  }

  /**
   * The node also waits for dead nodes' claims to expire, because a raised level would hang at the
   * dead database.
   */
  private boolean isWaiting() {
    if (!leaving) {
      return false;
    }
    long now = ticker.nanos();
    return now - leavingSinceNanos < (leased ? 2 : 1) * WAIT_NANOS
        || (leased
            && problem.isEmpty()
            && expiry.forecast(claims.without(holder), now).allowAway());
  }

  private boolean isBlocked() {
    return held.conditions() == LwtRegion.NOWHERE || (leaving && held.stance() != RoutingMode.AWAY);
  }

  private Duration pollInterval() {
    if (isBlocked()) {
      return terms.current().stance() == RoutingMode.WAITING ? POLL_WAITING : POLL_BLOCKED;
    }
    boolean losingLease = leased && problem.isPresent();
    return held.equals(Rights.HOME) && !claims.isBehind() && !losingLease
        ? POLL_AT_HOME
        : POLL_BEHIND;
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
        claimed.stance() == RoutingMode.AWAY ? version : absence,
        claimed.moved() ? version : moved,
        0);
  }

  private void learn(Claims seen, long startNanos) {
    claims = withExpiry(seen, startNanos);
    fresh = true;
    Optional<Claim> own = seen.activeOf(holder);
    if (own.isEmpty() && (stored || !held.equals(Rights.NONE))) {
      log.warn("this node's claim was removed, by weir region forget or a node with the same id");
      dropRights();
      holder = random.nextLong();
    } else if (stored) {
      if (leased) {
        renewLease();
      }
      held = granted();
    }
    if (own.isPresent() && own.get().repaired() >= absence) {
      absence = 0;
      moved = 0;
    }
    tidy(connected().claims());
  }

  /** After a lapse, the node competes for its stance like a new one. */
  private void renewLease() {
    ClaimLease renewed = lease.renewed(writtenNanos);
    if (!renewed.equals(lease)) {
      held = held.withoutStance();
    }
    lease = renewed;
  }

  /** Keeps the rights that are held, because their terms may still be draining. */
  private Rights granted() {
    if (orders.refugeLost()) {
      boolean free = claims.allowHome() && claims.allowConditions(LwtRegion.HOME);
      return free && claimed.equals(Rights.HOME) ? claimed : held;
    }
    Rights won = claimed.and(wanted());
    return new Rights(
        won.stance() == RoutingMode.WAITING ? held.stance() : won.stance(),
        won.conditions() == LwtRegion.NOWHERE ? held.conditions() : won.conditions(),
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
        : connected().claims().write(nextClaim().retired());
  }

  public synchronized Status status() {
    return new Status(terms.current(), claims, orders, problem);
  }

  /**
   * Records that a repair or a catch-up has run since {@link Claims#outage} showed this number.
   * Completes with false if the region is behind for another outage.
   */
  public CompletionStage<Boolean> markRepaired(int outage) {
    ClaimTable refuge = connected().claims();
    long startNanos = ticker.nanos();
    return refuge
        .read()
        .thenApply(read -> withExpiry(read, startNanos))
        .thenCompose(seen ->
            seen.outage().equals(OptionalInt.of(outage))
                ? refuge
                    .markRepaired(seen.unrepaired())
                    .thenRun(() -> deleteJournals(seen))
                    .thenApply(_ -> readAgain())
                : CompletableFuture.completedFuture(!seen.isBehind()));
  }

  private synchronized Claims withExpiry(Claims read, long startNanos) {
    return leased ? expiry.apply(read, startNanos, ticker.nanos()) : read;
  }

  /** An entry that survives a failed deletion costs only space, or one more read. */
  private void deleteJournals(Claims repaired) {
    for (Claim claim : repaired.unrepaired()) {
      for (int bucket = 0; claim.isJournaled() && bucket < JournalEntry.BUCKETS; bucket++) {
        var _ = connected().journal().delete(claim, bucket);
      }
    }
  }

  /** Takes an operator's word that a node is dead. Completes with false if it has no claim. */
  public CompletionStage<Boolean> forget(String dead) {
    ClaimTable refuge = connected().claims();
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

  private synchronized Tables connected() {
    return tables.orElseThrow();
  }
}
