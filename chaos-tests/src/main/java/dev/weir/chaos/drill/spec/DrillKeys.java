package dev.weir.chaos.drill.spec;

import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigSection;
import java.time.Duration;
import java.util.List;

/** The keys of a drill file. */
public final class DrillKeys {

  private static final ConfigSection KEYS = new ConfigSection("Drill");

  private static final double ALL = 100;

  static final ConfigKey<String> ABOUT =
      KEYS.text("about", "").help("What the drill is for, in a line.");
  static final ConfigKey<FaultMode> MODE =
      KEYS.oneOf("mode", FaultMode.PRACTICE).help("How the scope is harmed.");
  static final ConfigKey<String> REGION =
      KEYS.parsed(
              "scope.region",
              "eu",
              "a region's name",
              text -> new dev.weir.topology.Region(text).name())
          .help("The region that it is done to.");
  static final ConfigKey<FaultScope.Part> PART =
      KEYS.oneOf("scope.part", FaultScope.Part.REGION).help("What of the region is meant.");
  static final ConfigKey<Boolean> COLD =
      KEYS.flag("cold", false)
          .help("Whether the nodes that stand in are started anew just before.");

  static final ConfigKey<Duration> RTO =
      KEYS.duration("objectives.rto", "10s", "1ms", "1d")
          .help("From the fault until all requests are answered again, and in time.");
  static final ConfigKey<Duration> RPO =
      KEYS.duration("objectives.rpo", "10s", "0ms", "1d")
          .help(
              "For how long before the fault acknowledged writes of durability REGION may be"
                  + " missing elsewhere while the region is away.");
  static final ConfigKey<Double> ERRORS =
      percent("objectives.error-rate", "0.5", "Of the requests from the fault until the heal.");
  static final ConfigKey<Duration> P99 =
      KEYS.duration("objectives.p99", "500ms", "1ms", "1m")
          .help("Of the requests begun after the recovery, until the heal.");
  static final ConfigKey<Double> STALE =
      percent("objectives.stale", "100", "Of the answers that may say that they lack something.");

  static final ConfigKey<Integer> SESSIONS =
      KEYS.number("load.sessions", 30, 2, 10_000, "")
          .help("Of all regions, one request under way each.");
  static final ConfigKey<Duration> THINK =
      KEYS.duration("load.think", "150ms", "0ms", "1m")
          .help("How long a session waits after an answer.");
  static final ConfigKey<Integer> CHANNELS =
      KEYS.number("load.channels", 40, 1, 10_000, "").help("Channels that the sessions share.");
  static final ConfigKey<Double> STRONG =
      percent("load.strong", "0", "Of the reads, at level STRONG.");
  static final ConfigKey<Double> EVENTUAL =
      percent("load.eventual", "0", "Share of reads at level EVENTUAL.");
  static final ConfigKey<Boolean> CROSS_REGION =
      KEYS.flag("load.cross-region-sessions", true)
          .help("Whether sessions adopt session tokens from other regions.");
  static final ConfigKey<Double> EVERY_REGION =
      percent("load.every-region", "0", "Of the writes, kept in every region.");
  static final ConfigKey<Integer> HOT_READS =
      KEYS.number("load.hot-reads", 0, 0, 100_000, "")
          .help("Of one channel, a second in each region.");
  static final ConfigKey<Integer> SURGE =
      KEYS.number("load.surge", 0, 0, 100_000, "")
          .help(
              "During a surge, more requests a second: at most, as they rise until some are"
                  + " refused.");
  static final ConfigKey<Integer> SEED =
      KEYS.number("load.seed", 1, 0, Integer.MAX_VALUE, "").help("Of what the sessions choose.");

  static final ConfigKey<Duration> PRECONDITIONS =
      KEYS.duration("preconditions", "3s", "1s", "1h").help("For so long all must be calm before.");
  static final ConfigKey<Duration> PATIENCE =
      KEYS.duration("patience", "60s", "1s", "1d").help("How long that, and the return, may take.");
  static final ConfigKey<Duration> BASELINE =
      KEYS.duration("baseline", "5s", "1s", "1d").help("How long is measured before the fault.");
  static final ConfigKey<List<Integer>> STEPS =
      KEYS.parsed("steps", "1,25,75,100", "percentages that rise, 1 to 100", DrillKeys::parseSteps)
          .help("How much an evacuation sends away, step by step.");
  static final ConfigKey<Duration> STEP =
      KEYS.duration("step", "5s", "1s", "1d").help("How long each step but the last lasts.");
  static final ConfigKey<Duration> HOLD =
      KEYS.duration("hold", "10s", "1s", "30d")
          .help("How long the fault, or the last step, lasts.");
  static final ConfigKey<Duration> SETTLE =
      KEYS.duration("settle", "3s", "1s", "1d").help("How long the load goes on after the return.");
  static final ConfigKey<Duration> EXPIRY =
      KEYS.duration("expiry", "60s", "1s", "30d")
          .help("After it a fault ends by itself, whoever controls it.");
  static final ConfigKey<Duration> GC_GRACE =
      KEYS.duration("gc-grace", "10d", "1s", "365d")
          .help("gc_grace_seconds of the tables: nothing is kept away so long.");

  static final ConfigKey<Double> STOP_ERRORS =
      percent("stop.error-rate", "50", "Of the harmed region's requests: breaks off above.");
  static final ConfigKey<Double> STOP_SURVIVORS =
      percent("stop.survivor-error-rate", "5", "Of the other regions' requests: breaks off above.");
  static final ConfigKey<Duration> STOP_P99 =
      KEYS.duration("stop.survivor-p99", "3s", "1ms", "1m")
          .help("Of the other regions' requests: breaks off above.");
  static final ConfigKey<Duration> STOP_WINDOW =
      KEYS.duration("stop.window", "5s", "1s", "5m")
          .help("What the stop conditions look at, up to now.");

  static final ConfigKey<String> TARGETS =
      KEYS.text("cluster.regions", "")
          .help(
              "Where clients reach another cluster than the demo's, in the order of failover:"
                  + " eu/0 = HOST:PORT, HOST:PORT; us/1 = HOST:PORT.");
  static final ConfigKey<String> ADMIN =
      KEYS.text("cluster.admin", "")
          .help("Where operators reach it: eu = HOST:PORT, HOST:PORT; us = HOST:PORT.");
  static final ConfigKey<Duration> HOOK_TIMEOUT =
      KEYS.duration("hooks.timeout", "30s", "1s", "1h").help("Of each hook.");
  static final List<ConfigKey<String>> HOOKS =
      List.of(
          hook("kill", "Kills what the scope means."),
          hook("stop", "Stops and starts it, in order."),
          hook("pause", "Freezes it."),
          hook("slow", "Slows it down."),
          hook("spoil", "Has the database answer some statements with errors."),
          hook("cut", "Lets nothing pass."),
          hook(ShellHooks.COLD, "Starts the nodes of the other regions anew."),
          hook(ShellHooks.CHECK, "Ends with 0 if the fault is there."),
          hook(ShellHooks.HEAL, "Undoes all of it; may run more than once."));

  private DrillKeys() {}

  /** Returns all keys in documentation order. */
  public static List<ConfigKey<?>> all() {
    return KEYS.keys();
  }

  private static ConfigKey<String> hook(String name, String meaning) {
    return KEYS.parsed("hooks." + name, "", "a command for /bin/sh", text -> text).help(meaning);
  }

  private static ConfigKey<Double> percent(String name, String fallback, String meaning) {
    return KEYS.parsed(
            name,
            fallback,
            "0 to 100, in percent",
            text -> {
              double value = Double.parseDouble(text);
              if (!(value >= 0 && value <= ALL)) {
                throw new IllegalArgumentException("not a percentage");
              }
              return value;
            })
        .help(meaning);
  }

  private static List<Integer> parseSteps(String text) {
    List<Integer> steps = ConfigSection.split(text, ",").stream().map(Integer::valueOf).toList();
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("no steps");
    }
    int previous = 0;
    for (int step : steps) {
      previous = ConfigSection.within(step, previous + 1, 100);
    }
    return steps;
  }
}
