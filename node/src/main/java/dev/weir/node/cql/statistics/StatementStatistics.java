package dev.weir.node.cql.statistics;

import dev.weir.messages.Ticker;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.rules.MatchedRules;
import dev.weir.node.cql.statements.CqlRequest;
import dev.weir.node.cql.statements.Fingerprint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Counts the requests of the last 10 to 15 s by their {@link Fingerprint}. A short window lets a
 * new statement rise at once.
 *
 * <p>The window consists of time slices. A full slice keeps the statements with the most database
 * time, and sums up the others. So a flood of distinct texts cannot push a slow statement out.
 */
public final class StatementStatistics {

  static final int MAX_STATEMENTS = 1_024;

  private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SLICES = 3;

  /** How a driver's request has ended. */
  public record Outcome(
      Frame answer, long nanos, Source source, String caller, MatchedRules matchedRules) {}

  private record Slice(long startNanos, Map<Long, StripedStats> statements, StatementStats others) {
    Slice(long startNanos) {
      this(startNanos, new ConcurrentHashMap<>(), new StatementStats());
    }

    /** A count that races with its statement's removal may be lost. */
    synchronized void trim(int above, int kept) {
      if (statements.size() > above) {
        statements.entrySet().stream()
            .map(each -> Map.entry(each.getKey(), each.getValue().weight()))
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .skip(kept)
            .forEach(
                each -> Objects.requireNonNull(statements.remove(each.getKey())).addTo(others));
      }
    }
  }

  private final Ticker ticker;

  /** The newest first. */
  private volatile List<Slice> slices;

  private volatile Slice current;

  public StatementStatistics(Ticker ticker) {
    this.ticker = ticker;
    this.current = new Slice(ticker.nanos());
    this.slices = List.of(current);
  }

  public void countCall(CqlRequest request, Outcome outcome) {
    statsOf(request).countCall(request, outcome);
  }

  public void countQuery(CqlRequest request, Optional<Frame> answer, long nanos) {
    statsOf(request).countQuery(request, answer, nanos);
  }

  private StatementStats statsOf(CqlRequest request) {
    Slice slice = current;
    Long id = request.statement().fingerprint().id();
    StripedStats known = slice.statements().get(id);
    return (known == null ? add(id, slice) : known).own();
  }

  private StripedStats add(Long id, Slice slice) {
    slice.trim(MAX_STATEMENTS, MAX_STATEMENTS / 2);
    StripedStats fresh =
        slices.stream()
            .flatMap(each -> Stream.ofNullable(each.statements().get(id)))
            .findFirst()
            .map(StripedStats::successor)
            .orElseGet(StripedStats::new);
    return slice.statements().computeIfAbsent(id, _ -> fresh);
  }

  /** Moves the window. Call it several times a second, from one thread at a time. */
  public void tick() {
    long now = ticker.nanos();
    if (now - current.startNanos() >= SLICE_NANOS) {
      slices = Stream.concat(Stream.of(new Slice(now)), slices.stream()).limit(SLICES).toList();
      current = slices.getFirst();
    }
  }

  /** Lists up to {@code limit} statements, and then the sum of the others if there are any. */
  public StatementReport report(int limit) {
    List<Slice> all = slices;
    var sum = new Slice(all.getLast().startNanos());
    for (Slice slice : all) {
      slice.others().addTo(sum.others());
      slice
          .statements()
          .forEach((id, stats) ->
              stats.addTo(sum.statements().computeIfAbsent(id, _ -> new StripedStats()).own()));
    }
    sum.trim(limit, limit);
    List<StatementCounts> listed = new ArrayList<>();
    sum.statements().forEach((id, stats) -> listed.add(stats.own().report(Fingerprint.format(id))));
    listed.sort(Comparator.comparingLong(StatementCounts::databaseNanos).reversed());
    if (sum.others().weight() > 0) {
      listed.add(sum.others().report(""));
    }
    return new StatementReport(Duration.ofNanos(ticker.nanos() - sum.startNanos()), listed);
  }
}
