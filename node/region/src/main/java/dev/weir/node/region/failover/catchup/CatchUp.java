package dev.weir.node.region.failover.catchup;

import dev.weir.node.region.failover.Clocks;
import dev.weir.node.region.failover.decision.Claims;
import dev.weir.node.region.failover.decision.JournalTable;
import dev.weir.node.region.failover.decision.KnownStaleRows;
import dev.weir.node.region.failover.decision.ModeLease;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.region.failover.decision.StaleRows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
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
 * <p>All healthy nodes of the region share the work, each in a {@link JournalScan}.
 */
public final class CatchUp {

  private static final Logger log = LoggerFactory.getLogger(CatchUp.class);

  /** The interval of {@link #tick}. */
  public static final Duration TICK = Duration.ofMillis(500);

  /**
   * What a catch-up works with.
   *
   * @param concurrency the most reads in flight, and as many for the statements that wait
   * @param delayed whether the application's statements have been delayed since the previous call
   * @param thread the one that calls {@link #tick}
   */
  public record Dependencies(
      JournalTable journal,
      ReadRepair repair,
      int concurrency,
      BooleanSupplier delayed,
      Executor thread,
      Clocks clocks) {}

  private final String node;
  private final RegionLock lock;
  private final Predicate<String> isPresent;

  /** Null unless this node takes part in a catch-up. */
  private @Nullable JournalScan scan;

  /** The latest mode lease whose end may start a catch-up. */
  private @Nullable ModeLease watched;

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

  /** Names the running nodes that reach the database. Any thread may call. */
  public List<String> workers(Claims claims) {
    return Shares.of(claims, isPresent).workers();
  }

  /** Empty unless this node takes part. Any thread may call. */
  public Optional<CatchUpProgress> progress() {
    return progress;
  }

  /** Starts, continues or ends the catch-up. Does not block. */
  public void tick(Dependencies dependencies) {
    RegionLock.Status status = lock.status();
    Claims claims = status.claims();
    Shares shares = Shares.of(claims, isPresent);
    boolean manual = reasonForFullRepair(status).isPresent();
    boolean due = claims.outage().isPresent() && !manual && shares.workers().contains(node);
    if (scan != null && (!due || claims.outage().getAsInt() != scan.outage())) {
      scan.stop();
      scan = null;
      progress = Optional.empty();
    }
    if (!due) {
      lock.setStaleRows(
          reasonForFullRepair(status)
              .map(reason -> StaleRows.all("the region needs a full repair, because " + reason))
              .map(rows -> new KnownStaleRows(claims.outage(), rows))
              .orElse(KnownStaleRows.NONE));
      watch(status.modeLease(), dependencies);
      return;
    }
    if (scan == null) {
      int outage = claims.outage().getAsInt();
      log.info("catching up with outage {}", outage);
      var journals = new Journals(dependencies.journal(), outage, claims.unrepaired());
      scan = new JournalScan(node, journals, shares, dependencies, lock::setStaleRows);
    }
    scan.tick(shares);
    CatchUpProgress now = scan.progress();
    if (now.hasEnded() && progress.filter(CatchUpProgress::hasEnded).isEmpty()) {
      log.info("the catch-up has ended: {}", now.describe());
    }
    progress = Optional.of(now);
    if (scan.isFinished()) {
      var _ = lock.markRepaired(scan.outage());
    }
  }

  /** Some statements wait for the catch-up's start, so that must not wait for the next tick. */
  private void watch(ModeLease modeLease, Dependencies dependencies) {
    if (!modeLease.equals(watched)) {
      watched = modeLease;
      var _ =
          modeLease.replaced().thenRunAsync(() -> startIfDue(dependencies), dependencies.thread());
    }
  }

  private void startIfDue(Dependencies dependencies) {
    if (scan == null) {
      tick(dependencies);
    }
  }
}
