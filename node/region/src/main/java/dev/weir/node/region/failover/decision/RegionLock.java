package dev.weir.node.region.failover.decision;

import dev.weir.messages.Ticker;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.topology.NodeId;
import java.time.Duration;
import java.time.InstantSource;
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
 * Keeps a region's nodes from running {@code LOCAL_*} statements in different regions, where reads
 * would miss writes. The routing modes HOME (local region) and AWAY (failover region) exclude each
 * other like the modes of a lock. Each node publishes the {@link Rights} that it wants in its
 * {@link Claim}, a row in the failover region's database.
 *
 * <pre>
 *   to gain a right:  want it ─► write the claim ─► read all ─► still want it ─► hold it ─► serve
 *   to give it up:    end the mode lease ─► drain or revoke it ─► drop the right ─► write the claim
 * </pre>
 *
 * <p>A node wants no new right that another claim excludes. It awaits one call of the table at a
 * time, so a read always starts after the write that it confirms. Statements take no monitor.
 *
 * <p>With {@code cql.failover: auto}, the routing mode lasts only as long as a {@link ClaimLease}.
 * The node renews it by a write and a read, which takes only some rows: see {@link KnownClaims}.
 */
public final class RegionLock implements RegionDecision {

  private static final Logger log = LoggerFactory.getLogger(RegionLock.class);

  /**
   * How long writes wait for the other nodes to notice the outage too. With leases the wait is
   * twice as long, to detect a dead node.
   */
  private static final long WAIT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long CALL_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private static final Duration POLL_WAITING = Duration.ofMillis(40);
  private static final Duration POLL_BLOCKED = Duration.ofMillis(150);
  private static final Duration POLL_DURING_REPAIR = Duration.ofMillis(500);
  private static final Duration POLL_WHILE_LOCAL = Duration.ofSeconds(5);

  private static final String UNREAD = "no answer yet";

  /**
   * What the node knows.
   *
   * @param claims as last read
   * @param problem why the last call of the table failed; empty if it succeeded
   */
  public record Status(
      ModeLease modeLease, Claims claims, Orders orders, Optional<String> problem) {}

  private record Tables(ClaimTable claims, JournalTable journal, InstantSource wall) {}

  private final String node;
  private final boolean leased;
  private final KnownClaims known;
  private final PeerHealth peers = new PeerHealth();
  private final Supplier<Orders> overrides;
  private final Ticker ticker;
  private final RandomGenerator random;
  private final ModeLeases modeLeases;

  private Optional<Tables> tables = Optional.empty();
  private volatile Orders orders = Orders.NONE;
  private volatile KnownStaleRows staleRows = KnownStaleRows.NONE;
  private boolean healthy;
  private boolean stopped;

  /** Whether the node has lost its database and can reach the failover region. */
  private boolean leaving;

  private long leavingSinceNanos;

  private long holder;
  private long version;
  private long outage;
  private long moved;
  private boolean journalExists;
  private ClaimLease lease;
  private ClaimLease leaseOfMode = ClaimLease.ENDLESS;

  /** When the latest write started. */
  private long writtenNanos;

  /** The rights in the latest write. They include {@link #held}. */
  private Rights claimed = Rights.NONE;

  private Rights held = Rights.NONE;

  /** Whether the region has needed no repair since the node won HOME, whatever is claimed later. */
  private boolean whole;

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
    this.known = new KnownClaims(leased);
    this.lease = leased ? ClaimLease.lapsed(ticker) : ClaimLease.ENDLESS;
    this.modeLeases = new ModeLeases(leased ? RoutingMode.FALLBACK : RoutingMode.BOTH);
    this.node = node.name();
    this.overrides = overrides;
    this.ticker = ticker;
    this.random = random;
    this.holder = random.nextLong();
    this.calledNanos = ticker.nanos() - POLL_WHILE_LOCAL.toNanos();
  }

  /** Starts to take part, with the next tick. */
  public synchronized void connect(
      ClaimTable claimTable, JournalTable journal, InstantSource wall) {
    tables = Optional.of(new Tables(claimTable, journal, wall));
  }

  @Override
  public ModeLease enter(boolean writes) {
    return modeLeases.enter(writes);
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
  public StaleRows staleRows(ModeLease modeLease) {
    return staleRows.under(modeLease);
  }

  /** Takes the catch-up's findings. */
  public void setStaleRows(KnownStaleRows findings) {
    staleRows = findings;
  }

  @Override
  public ModeLease current() {
    return modeLeases.current();
  }

  @Override
  public synchronized void tick(boolean down, boolean isHealthy, boolean failoverRegionReachable) {
    boolean leaves = down && failoverRegionReachable;
    if (leaves && !leaving) {
      leavingSinceNanos = ticker.nanos();
      fresh = false;
    }
    leaving = leaves;
    if (leased && healthy && (down || !isHealthy)) {
      // Nodes may have died with the database, and a claim's expiry counts from its first read.
      known.outdate();
    }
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
      held = held.withoutMode();
    }
    Rights wanted = wanted();
    serveWith(orders.failoverRegionLost() ? Rights.LOCAL : held.and(wanted));
    if (calling || tables.isEmpty()) {
      return;
    }
    boolean changes = !stored || !wanted.equals(claimed);
    if (fresh && changes && modeLeases.drainTo(wanted, isUrgent(), ticker.nanos())) {
      held = held.and(wanted);
      write(wanted);
    } else if (fresh && leased && ticker.nanos() - writtenNanos >= ClaimLease.RENEWAL.toNanos()) {
      write(claimed);
    } else if (((!fresh || known.needsRead(ticker.nanos())) && problem.isEmpty())
        || ticker.nanos() - calledNanos >= pollInterval().toNanos()) {
      boolean confirms = stored && !claimed.equals(claimed.and(held));
      KnownClaims.Read read = known.nextRead(holder, confirms, ticker.nanos());
      call(withJournal(read.from(connected().claims())), seen -> learn(read, seen));
    }
  }

  private void write(Rights rights) {
    if (journalExists && outage == 0 && claimed.routingMode() != RoutingMode.AWAY) {
      version |= Claim.JOURNALED;
    }
    version |= leased ? Claim.LEASED : 0;
    claimed = rights;
    stored = false;
    fresh = false;
    writtenNanos = ticker.nanos();
    call(connected().claims().write(nextClaim()), _ -> stored = true);
  }

  /** Looks for the journal's table until it is found, so that the first claim can promise one. */
  private CompletionStage<Claims> withJournal(CompletionStage<Claims> read) {
    return journalExists
        ? read
        : read.thenCombine(
            connected().journal().exists().thenAccept(this::noteJournal), (seen, _) -> seen);
  }

  private synchronized void noteJournal(boolean exists) {
    journalExists |= exists;
  }

  /** Whether to revoke running statements at once, because their database has failed. */
  private boolean isUrgent() {
    return leaving && held.routingMode() != RoutingMode.AWAY;
  }

  private Rights wanted() {
    if (orders.failoverRegionLost() || (held.equals(Rights.LOCAL) && !leaving)) {
      return Rights.LOCAL;
    }
    RoutingMode routingMode = wantedMode();
    boolean away = routingMode == RoutingMode.AWAY && held.routingMode() == RoutingMode.AWAY;
    LwtRegion lwtRegion = wantedLwtRegion(away);
    // Only a holder marks the LWTs as moved. Otherwise a stale claim would justify itself.
    boolean atFailoverRegion =
        lwtRegion == LwtRegion.REFUGE && held.lwtRegion() == LwtRegion.REFUGE;
    return new Rights(routingMode, lwtRegion, away && atFailoverRegion);
  }

  private RoutingMode wantedMode() {
    // Regaining HOME needs the failover region, so the node keeps HOME until that region answers.
    if ((held.routingMode() == RoutingMode.HOME && !(leaving && fresh))
        || (held.routingMode() == RoutingMode.AWAY && !healthy && !peers.provesDatabase())) {
      return held.routingMode();
    }
    if (leaving) {
      boolean free = claims.without(holder).allowAway() && !peers.provesDatabase();
      return free ? RoutingMode.AWAY : RoutingMode.WAITING;
    }
    boolean serves = claimed.routingMode() == RoutingMode.BOTH || claims.has(RoutingMode.HOME);
    if (!healthy && !serves && !claims.allowLocal()) {
      return RoutingMode.WAITING;
    }
    boolean mayBeEmpty = orders.lost() && claims.needsRepair();
    return claims.allowHome(holder) && !mayBeEmpty ? RoutingMode.HOME : RoutingMode.BOTH;
  }

  private LwtRegion wantedLwtRegion(boolean away) {
    boolean toFailoverRegion =
        (away && orders.lost()) || (held.lwtRegion() != LwtRegion.HOME && claims.haveMovedLwt());
    LwtRegion target = toFailoverRegion ? LwtRegion.REFUGE : LwtRegion.HOME;
    return held.lwtRegion() == target || claims.without(holder).allowLwt(target)
        ? target
        : LwtRegion.NOWHERE;
  }

  /** Begins a new mode lease, unless the current one fits these rights. */
  private void serveWith(Rights rights) {
    ModeLease.Terms terms = termsWith(rights);
    RoutingMode routingMode = terms.routingMode();
    ClaimLease needed =
        terms.needsLock() && !orders.failoverRegionLost() ? lease : ClaimLease.ENDLESS;
    ModeLease old = modeLeases.current();
    if (old.terms().equals(terms) && needed.equals(leaseOfMode)) {
      return;
    }
    leaseOfMode = needed;
    modeLeases.begin(
        new ModeLease(terms, needed::isValid, journalFor(routingMode)), ticker.nanos());
    // A database that was declared lost may return empty, so it needs a repair even without writes.
    if (old.routingMode() == RoutingMode.AWAY
        && (old.hadWrites() || orders.lost() || old.lwtRegion() == LwtRegion.REFUGE)) {
      outage = version + 1;
      moved = old.lwtRegion() == LwtRegion.REFUGE ? outage : moved;
    }
    if (routingMode == RoutingMode.AWAY) {
      // Their statements wait for the lost database.
      modeLeases.revoke(RoutingMode.BOTH);
    }
    if (!stopped) {
      log.info(
          "CQL routing mode {}, LWT region {}{}",
          Metric.labelValue(routingMode),
          Metric.labelValue(terms.lwtRegion()),
          terms.needsRepair() ? "; the region needs repair" : "");
    }
  }

  private ModeLease.Terms termsWith(Rights rights) {
    RoutingMode mode = modeWith(rights);
    boolean home = mode == RoutingMode.HOME;
    boolean trusted = home && (whole || orders.failoverRegionLost());
    boolean needsRepair = claims.needsRepair() && !trusted;
    boolean showsBoth =
        home && (needsRepair || (orders.evacuated() && !orders.failoverRegionLost()));
    boolean unmarked =
        mode == RoutingMode.AWAY && rights.lwtRegion() == LwtRegion.REFUGE && !rights.moved();
    return new ModeLease.Terms(
        showsBoth ? RoutingMode.BOTH : mode,
        home,
        unmarked ? LwtRegion.NOWHERE : rights.lwtRegion(),
        needsRepair,
        home && needsRepair ? claims.outage() : OptionalInt.empty());
  }

  private ModeLease.Journal journalFor(RoutingMode routingMode) {
    return routingMode == RoutingMode.AWAY && (version & Claim.JOURNALED) != 0
        ? new JournalWriter(connected().journal(), holder, version, connected().wall())
        : ModeLease.Journal.NONE;
  }

  private RoutingMode modeWith(Rights rights) {
    if (orders.failoverRegionLost() || rights.routingMode() == RoutingMode.AWAY) {
      return rights.routingMode();
    }
    if (!lease.isValid() && !orders.lost()) {
      return RoutingMode.FALLBACK;
    }
    // A node keeps HOME while it cannot reach the claims, so it has no failover to wait for.
    if (isWaiting() && (rights.routingMode() != RoutingMode.HOME || problem.isEmpty())) {
      return RoutingMode.WAITING;
    }
    return rights.routingMode() == RoutingMode.HOME ? RoutingMode.HOME : RoutingMode.BOTH;
  }

  /**
   * Whether a node that has lost its database still waits for the others to fail over. It also
   * waits for dead nodes' claims to expire, because each-quorum statements would hang at the dead
   * database.
   */
  private boolean isWaiting() {
    if (!leaving) {
      return false;
    }
    long now = ticker.nanos();
    return now - leavingSinceNanos < (leased ? 2 : 1) * WAIT_NANOS
        || (leased && problem.isEmpty() && known.forecast(holder, now).allowAway());
  }

  private boolean isBlocked() {
    return held.lwtRegion() == LwtRegion.NOWHERE
        || (leaving && held.routingMode() != RoutingMode.AWAY)
        || (held.routingMode() == RoutingMode.BOTH && claims.has(RoutingMode.AWAY));
  }

  private Duration pollInterval() {
    if (isBlocked()) {
      return modeLeases.current().routingMode() == RoutingMode.WAITING
          ? POLL_WAITING
          : POLL_BLOCKED;
    }
    boolean losingLease = leased && problem.isPresent();
    return held.equals(Rights.LOCAL) && !claims.needsRepair() && !losingLease
        ? POLL_WHILE_LOCAL
        : POLL_DURING_REPAIR;
  }

  /** An AWAY claim records an outage in advance, because its holder may crash. */
  private Claim nextClaim() {
    version++;
    return new Claim(
        holder,
        node,
        version,
        claimed.routingMode(),
        claimed.lwtRegion(),
        claimed.routingMode() == RoutingMode.AWAY ? version : outage,
        claimed.moved() ? version : moved,
        0);
  }

  private void learn(KnownClaims.Read read, Claims seen) {
    known.learn(holder, read, seen, ticker.nanos());
    claims = known.claims();
    peers.onRead(claims.without(holder), ticker.nanos());
    fresh = true;
    Optional<Claim> own = seen.activeOf(holder);
    if (own.isEmpty() && (stored || !held.equals(Rights.NONE))) {
      log.warn("this node's claim was removed, by weir region forget or a node with the same id");
      dropRights();
      holder = random.nextLong();
      known.outdate();
    } else if (stored) {
      if (leased) {
        renewLease();
      }
      whole &= held.routingMode() == RoutingMode.HOME;
      held = read.takesAll() ? granted() : held;
    }
    whole |= held.routingMode() == RoutingMode.HOME && !claims.needsRepair();
    if (own.isPresent() && own.get().repaired() >= outage) {
      outage = 0;
      moved = 0;
    }
    tidy(seen, connected().claims());
  }

  /** After a lapse, the node competes for its routing mode like a new one. */
  private void renewLease() {
    ClaimLease renewed = lease.renewed(writtenNanos);
    if (!renewed.equals(lease)) {
      held = held.withoutMode();
    }
    lease = renewed;
  }

  /**
   * Returns the rights that are claimed and still wanted. Held rights stay until others replace
   * them, because their mode leases may still be draining.
   */
  private Rights granted() {
    if (orders.failoverRegionLost()) {
      boolean free = claims.allowLocal() && claims.allowLwt(LwtRegion.HOME);
      return free && claimed.equals(Rights.LOCAL) ? claimed : held;
    }
    Rights won = claimed.and(wanted());
    return new Rights(
        won.routingMode() == RoutingMode.WAITING ? held.routingMode() : won.routingMode(),
        won.lwtRegion() == LwtRegion.NOWHERE ? held.lwtRegion() : won.lwtRegion(),
        won.moved() || held.moved());
  }

  /** Retires the claims of this node's earlier processes. A later read repeats a failed write. */
  private void tidy(Claims seen, ClaimTable failoverRegion) {
    for (Claim claim : seen.without(holder).all()) {
      if (claim.isRetired() && !claim.needsRepair()) {
        var _ = failoverRegion.delete(claim.holder());
      } else if (!claim.isRetired() && claim.node().equals(node)) {
        var _ = failoverRegion.write(claim.retired());
      }
    }
  }

  private void dropRights() {
    serveWith(Rights.NONE);
    modeLeases.drainTo(Rights.NONE, true, ticker.nanos());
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
      log.warn("cannot reach the region's claims in the failover region: {}", reason);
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
    return new Status(modeLeases.current(), claims, orders, problem);
  }

  /**
   * Records that a repair or a catch-up has run since {@link Claims#outage} showed this number.
   * Completes with false if the region needs repair for another outage.
   */
  public CompletionStage<Boolean> markRepaired(int number) {
    ClaimTable failoverRegion = connected().claims();
    long startNanos = ticker.nanos();
    return failoverRegion
        .read()
        .thenApply(read -> withExpiry(read, startNanos))
        .thenCompose(seen ->
            seen.outage().equals(OptionalInt.of(number))
                ? failoverRegion
                    .markRepaired(seen.unrepaired())
                    .thenRun(() -> deleteJournals(seen))
                    .thenApply(_ -> readAgain())
                : CompletableFuture.completedFuture(!seen.needsRepair()));
  }

  private synchronized Claims withExpiry(Claims read, long startNanos) {
    Claims seen = known.withExpiry(read, startNanos, ticker.nanos());
    if (!seen.outage().equals(claims.outage())) {
      known.outdate();
    }
    return seen;
  }

  /** An entry that survives a failed deletion costs only space, or one more read. */
  private void deleteJournals(Claims repaired) {
    for (Claim claim : repaired.unrepaired()) {
      if (claim.isJournaled()) {
        var _ = connected().journal().delete(claim);
      }
    }
  }

  /** Retires the claim of a node that an operator reports dead. Completes with false if none. */
  public CompletionStage<Boolean> forget(String dead) {
    ClaimTable failoverRegion = connected().claims();
    return failoverRegion
        .read()
        .thenCompose(seen -> {
          CompletionStage<Boolean> done = CompletableFuture.completedFuture(false);
          for (Claim claim : seen.active()) {
            if (claim.node().equals(dead)) {
              done = done.thenCombine(failoverRegion.write(claim.retired()), (_, _) -> readAgain());
            }
          }
          return done;
        });
  }

  /** Call when a node has joined or left. Makes the next read take all claims. */
  public synchronized void onMembersChanged() {
    known.outdate();
  }

  private synchronized boolean readAgain() {
    known.outdate();
    fresh = false;
    advance();
    return true;
  }

  private synchronized Tables connected() {
    return tables.orElseThrow();
  }
}
