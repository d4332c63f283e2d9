package dev.weir.chaos.bench;

import dev.weir.messages.WeirException;
import java.util.List;

/** All scenarios, in the order of {@code weir bench ls}. */
final class BenchScenarios {

  /** A scenario with its name on the command line and its line in the list. */
  record Entry(String name, BenchScenario scenario, String description) {}

  static final List<Entry> ALL =
      List.of(
          new Entry("storm", ReadScenarios::storm, "1 to 10,000 readers of one channel"),
          new Entry("watched", new WatchedScenario(), "a storm with console and scraper"),
          new Entry("fanout", new FanoutScenario(), "CPU per answer: Weir, Netty, gRPC, Redis"),
          new Entry("spread", WriteScenarios::spread, "Zipf over 100,000 channels, 95 % reads"),
          new Entry("cold", ReadScenarios::cold, "overhead of reads that cannot be coalesced"),
          new Entry("append", WriteScenarios::append, "latency of single appends"),
          new Entry("edit", WriteScenarios::edit, "latency of single edits"),
          new Entry("poll", ReadScenarios::poll, "1,000 pollers of one channel, at different ids"),
          new Entry("cql", new CqlScenario(), "one driver, with and without the CQL endpoint"),
          new Entry("scale", new ScaleScenario(), "cost of more channels, connections and ranges"),
          new Entry("import", new ImportScenario(), "an import against the driver's inserts"),
          new Entry("ownership", new OwnershipScenario(), "node kill, freeze and rolling restart"),
          new Entry("placement", RangeTableTimings::placement, "planning ranges for 1,000 nodes"),
          new Entry("micro", new MicroScenario(), "JMH: codec, flights and range table"),
          new Entry("flights", new FlightsScenario(), "cost and correctness of coalescing"),
          new Entry("overload", new OverloadScenario(), "three times the database's capacity"),
          new Entry("failover", FailoverScenario::runAll, "six drills on two regions"));

  private BenchScenarios() {}

  static BenchScenario of(String name) {
    return ALL.stream()
        .filter(each -> each.name().equals(name))
        .map(Entry::scenario)
        .findFirst()
        .orElseThrow(() ->
            WeirException.invalid("no scenario '%s'; weir bench ls lists them".formatted(name)));
  }
}
