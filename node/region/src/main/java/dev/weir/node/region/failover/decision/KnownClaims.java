package dev.weir.node.region.failover.decision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a node knows of its region's {@link Claims}, and which rows it reads next. If 100 nodes each
 * read all claims at every round trip, the failover region would serve 125,000 rows a second from
 * one partition.
 *
 * <p>A node's decisions ask only whether some claim has a property, such as the mode HOME. So for
 * each such <i>fact</i> the node reads a few claims that show it, its <i>witnesses</i>. Once no
 * witness shows the fact, the node reads the other claims that did.
 *
 * <p>Such a read cannot find a claim that has newly gained a property. So only a read of all claims
 * may grant a right. Not thread-safe.
 */
final class KnownClaims {

  /** Up to this many claims, every read takes all. */
  private static final int SMALL_REGION = 8;

  /** For each fact. With fewer, a node would read all claims more often in a failover. */
  private static final int WITNESSES = 2;

  /** The most rows that a read names, because databases limit the length of {@code IN}. */
  private static final int MAX_NAMED = 20;

  /** Times the number of claims, the longest pause between two reads of all. */
  private static final Duration PAUSE_PER_CLAIM = Duration.ofMillis(500);

  /**
   * One read of the table.
   *
   * @param holders the rows to read; empty for all
   * @param hints the calls of {@link #outdate} before its start
   */
  record Read(Set<Long> holders, long startNanos, long hints) {

    boolean takesAll() {
      return holders.isEmpty();
    }

    CompletionStage<Claims> from(ClaimTable table) {
      return takesAll() ? table.read() : table.read(holders);
    }
  }

  private final boolean leased;
  private final ClaimExpiry expiry = new ClaimExpiry();

  private Claims claims = Claims.NONE;

  /** The latest successful read of all claims. */
  private Read complete = new Read(Set.of(), 0, 0);

  private long hints;

  /** The rows that the next read must take, because a fact has lost its witnesses. */
  private final Set<Long> doubted = new HashSet<>();

  KnownClaims(boolean leased) {
    this.leased = leased;
  }

  private List<Predicate<Claim>> factsFor(long holder) {
    List<Predicate<Claim>> facts = new ArrayList<>();
    // A dead node's claim must not be the only witness for running nodes, nor the reverse.
    for (RoutingMode mode : List.of(RoutingMode.HOME, RoutingMode.AWAY, RoutingMode.BOTH)) {
      facts.add(claim -> claim.routingMode() == mode && !expiry.wasOverdue(claim));
      facts.add(claim -> claim.routingMode() == mode && expiry.wasOverdue(claim));
    }
    // No node waits for the others to leave the LWT region that it claims itself.
    LwtRegion own = claims.activeOf(holder).map(Claim::lwtRegion).orElse(LwtRegion.NOWHERE);
    Stream.of(LwtRegion.HOME, LwtRegion.REFUGE)
        .filter(region -> region != own)
        .forEach(region -> facts.add(claim -> claim.lwtRegion() == region));
    facts.add(Claim::needsRepair);
    facts.add(Claim::hasMovedLwt);
    return facts;
  }

  /** Returns each claim as it was last read, the expired ones without their routing mode. */
  Claims claims() {
    return claims;
  }

  /** Returns the other nodes' claims as they will be if the overdue ones expire. */
  Claims forecast(long holder, long nowNanos) {
    return expiry.forecast(claims.without(holder), nowNanos);
  }

  /** Makes the next read take all claims. */
  void outdate() {
    hints++;
  }

  /**
   * Whether the next read should start at once. A hint counts once a second at most, which is as
   * often as a small region's renewals read all claims.
   */
  boolean needsRead(long nowNanos) {
    return !doubted.isEmpty()
        || (claims.all().size() > SMALL_REGION
            && hints != complete.hints()
            && nowNanos - complete.startNanos() >= ClaimLease.RENEWAL.toNanos());
  }

  /**
   * Chooses the rows of a read that starts now.
   *
   * @param confirms whether the read may grant a right
   */
  Read nextRead(long holder, boolean confirms, long nowNanos) {
    int size = claims.all().size();
    if (confirms
        || size <= SMALL_REGION
        || hints != complete.hints()
        || nowNanos - complete.startNanos() >= size * PAUSE_PER_CLAIM.toNanos()) {
      return new Read(Set.of(), nowNanos, hints);
    }
    // Each node watches its own successors, so that one node's change disturbs few others.
    List<Claim> others =
        claims.without(holder).all().stream()
            .sorted(Comparator.comparing(claim -> claim.holder() - holder, Long::compareUnsigned))
            .toList();
    Set<Long> rows = new HashSet<>(doubted);
    rows.add(holder);
    for (Predicate<Claim> fact : factsFor(holder)) {
      others.stream().filter(fact).limit(WITNESSES).map(Claim::holder).forEach(rows::add);
    }
    return new Read(rows.size() > MAX_NAMED ? Set.of() : rows, nowNanos, hints);
  }

  /**
   * Takes a read's answer. An answer that raises a doubt changes no claim, because half of a
   * repair's marks would pass for another outage.
   */
  void learn(long holder, Read read, Claims answer, long nowNanos) {
    Claims seen = withExpiry(answer, read.startNanos(), nowNanos);
    if (read.takesAll()) {
      expiry.retain(answer);
      claims = seen;
      complete = read;
      doubted.clear();
      return;
    }
    List<Claim> unread =
        claims.all().stream().filter(claim -> !read.holders().contains(claim.holder())).toList();
    List<Long> unsure =
        factsFor(holder).stream()
            .filter(fact -> seen.without(holder).all().stream().noneMatch(fact))
            .flatMap(fact -> unread.stream().filter(fact))
            .map(Claim::holder)
            .toList();
    if (unsure.isEmpty()) {
      claims = new Claims(Stream.concat(unread.stream(), seen.all().stream()).toList());
      doubted.clear();
    } else {
      doubted.addAll(read.holders());
      doubted.addAll(unsure);
    }
  }

  /** Returns the claims of a read between these times, the expired ones without their mode. */
  Claims withExpiry(Claims answer, long startNanos, long endNanos) {
    return leased ? expiry.apply(answer, startNanos, endNanos) : answer;
  }
}
