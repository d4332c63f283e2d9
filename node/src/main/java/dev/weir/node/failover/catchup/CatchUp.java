package dev.weir.node.failover.catchup;

import dev.weir.messages.Ticker;
import dev.weir.node.failover.decision.Claim;
import dev.weir.node.failover.decision.Claims;
import dev.weir.node.failover.decision.JournalTable;
import dev.weir.node.failover.decision.RegionLock;
import dev.weir.node.failover.decision.RoutingMode;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the local database after an outage, because it lacks the writes that ran in the failover
 * region. Each node has listed the partitions that it wrote there in a <i>journal</i>. The catch-up
 * reads those partitions at {@code ALL}, which triggers read repair. It then marks the outage as
 * repaired, so that the region can fail back.
 *
 * <p>One node of the region does the work. Two that do it at once only waste reads, so the choice
 * needs no agreement.
 */
public final class CatchUp {

  private static final Logger log = LoggerFactory.getLogger(CatchUp.class);

  /** The interval of {@link #tick}, and so the pause after a failed read. */
  public static final Duration TICK = Duration.ofMillis(500);

  /**
   * Tables that reads cannot repair are tried again after this time, because an operator may have
   * removed the cause.
   */
  private static final Duration RETRY = Duration.ofSeconds(30);

  /**
   * What a catch-up works with.
   *
   * @param concurrency the most reads in flight
   * @param thread the one that calls {@link #tick}
   */
  public record Dependencies(
      JournalTable journal, ReadRepair repair, int concurrency, Executor thread, Ticker ticker) {}

  private final String node;
  private final RegionLock lock;
  private final Predicate<String> isPresent;

  /** Null unless this node catches up with {@link #outage}. */
  private @Nullable JournalScan scan;

  private int outage;
  private long busyNanos;
  private volatile Optional<CatchUpProgress> progress = Optional.empty();

  public CatchUp(String node, RegionLock lock, Predicate<String> isPresent) {
    this.node = node;
    this.lock = lock;
    this.isPresent = isPresent;
  }

  /** Says why the journals do not name all that the local database lacks; empty if they do. */
  public static Optional<String> reasonForFullRepair(RegionLock.Status status) {
    if (status.orders().lost() || status.claims().haveMovedLwt()) {
      return Optional.of("the region was declared lost");
    }
    return status.claims().unrepaired().stream()
        .filter(claim -> !claim.isJournaled())
        .findFirst()
        .map(claim -> claim.node() + " kept no journal");
  }

  /** Chooses the first running node that reaches the database. */
  public static Optional<String> workerOf(Claims claims, Predicate<String> isPresent) {
    return claims.active().stream()
        .filter(claim -> claim.isJournaled() && claim.routingMode() != RoutingMode.WAITING)
        .map(Claim::node)
        .filter(isPresent)
        .min(Comparator.naturalOrder());
  }

  /** Empty unless this node does the work. Any thread may call. */
  public Optional<CatchUpProgress> progress() {
    return progress;
  }

  /** Starts, continues or ends the catch-up. Does not block. */
  public void tick(Dependencies dependencies) {
    RegionLock.Status status = lock.status();
    Claims claims = status.claims();
    boolean due =
        claims.outage().isPresent()
            && reasonForFullRepair(status).isEmpty()
            && workerOf(claims, isPresent).equals(Optional.of(node));
    if (scan != null && (!due || claims.outage().getAsInt() != outage)) {
      scan.pause();
      scan = null;
      progress = Optional.empty();
    }
    if (!due) {
      return;
    }
    if (scan == null) {
      outage = claims.outage().getAsInt();
      log.info("catching up with outage {}", outage);
      scan = new JournalScan(dependencies, claims.unrepaired(), Set.of());
    }
    advance(scan, claims, dependencies);
  }

  private void advance(JournalScan current, Claims claims, Dependencies dependencies) {
    CatchUpProgress now = current.progress();
    long nowNanos = dependencies.ticker().nanos();
    if (now.hasEnded() && progress.filter(CatchUpProgress::hasEnded).isEmpty()) {
      log.info("the catch-up has ended: {}", now.describe());
    }
    progress = Optional.of(now);
    if (!now.hasEnded()) {
      busyNanos = nowNanos;
      current.resume();
    } else if (now.needRepair().isEmpty()) {
      var _ = lock.markRepaired(outage);
    } else if (nowNanos - busyNanos >= RETRY.toNanos()) {
      scan = new JournalScan(dependencies, claims.unrepaired(), now.needRepair().keySet());
    }
  }
}
