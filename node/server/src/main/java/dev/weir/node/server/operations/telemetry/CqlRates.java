package dev.weir.node.server.operations.telemetry;

import dev.weir.node.proxy.statistics.CqlReport;
import dev.weir.node.proxy.statistics.CqlTraffic;
import java.util.List;
import java.util.Optional;

/**
 * Turns the CQL endpoint's counts since its start into rates. {@link RequestCounters} counts its
 * answers. Not thread-safe.
 */
final class CqlRates {

  /** The endpoint's traffic between two reports. */
  record Window(Rates rates, List<HotKey> hot) {}

  private static final Window IDLE = new Window(Rates.ZERO, List.of());

  private CqlTraffic last = new CqlTraffic(false, 0, 0, 0, 0, List.of());

  Window next(Optional<CqlTraffic> traffic, double seconds) {
    return traffic.map(now -> next(now, seconds)).orElse(IDLE);
  }

  private Window next(CqlTraffic traffic, double seconds) {
    boolean measuring = traffic.measuring();
    long reads = traffic.reads() - last.reads();
    long saved = Math.min(reads, traffic.joined() - last.joined());
    long real = measuring ? Math.min(saved, traffic.savedByRules() - last.savedByRules()) : saved;
    long refused = Math.round((traffic.refused() - last.refused()) / seconds);
    Rates rates =
        new Rates(
            refused,
            Math.round(reads / seconds),
            Math.round((reads - real) / seconds),
            0,
            refused,
            Optional.empty(),
            wouldSave(measuring, saved - real, seconds),
            Optional.empty(),
            Optional.empty());
    last = traffic;
    return new Window(
        rates,
        traffic.partitions().stream()
            .map(growth -> hotKey(growth, measuring && !growth.coalescedByRule(), seconds))
            .toList());
  }

  private static HotKey hotKey(CqlReport.Partition growth, boolean measuring, double seconds) {
    long saved = Math.clamp(growth.joined(), 0, growth.reads());
    long queries = growth.reads() - (measuring ? 0 : saved);
    return new HotKey(
        HotKey.Kind.PARTITION,
        growth.table(),
        growth.key(),
        Math.round(growth.reads() / seconds),
        Math.round(queries / seconds),
        List.of(),
        1,
        growth.callers().stream()
            .map(each -> new HotKey.CallerRate(each.name(), Math.round(each.reads() / seconds)))
            .filter(caller -> caller.reads() > 0)
            .toList(),
        wouldSave(measuring && growth.reads() > 0, saved, seconds),
        Optional.of(Math.round(growth.writes() / seconds)),
        Optional.of(
            growth.statements().entrySet().stream()
                .map(each ->
                    new HotKey.StatementRate(each.getKey(), Math.round(each.getValue() / seconds)))
                .toList()),
        Optional.of(BoundedText.sentence(growth.key()).equals(growth.key())));
  }

  private static Optional<Long> wouldSave(boolean measuring, long saved, double seconds) {
    return measuring ? Optional.of(Math.round(saved / seconds)) : Optional.empty();
  }
}
