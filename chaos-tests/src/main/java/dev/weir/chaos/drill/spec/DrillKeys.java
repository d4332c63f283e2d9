package dev.weir.chaos.drill.spec;

import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The keys of a drill file. */
public final class DrillKeys {

  private static final double ALL = 100;

  static final ConfigKey<String> ABOUT =
      ConfigKeys.text("about", "", "What the drill is for, in a line.");
  static final ConfigKey<FaultMode> MODE =
      ConfigKeys.oneOf("mode", FaultMode.PRACTICE, FaultMode.class, "How the scope is harmed.");
  static final ConfigKey<String> REGION =
      ConfigKeys.of(
          "scope.region",
          "eu",
          "a region's name",
          "The region that it is done to.",
          text -> new dev.weir.topology.Region(text).name());
  static final ConfigKey<FaultScope.Part> PART =
      ConfigKeys.oneOf(
          "scope.part",
          FaultScope.Part.REGION,
          FaultScope.Part.class,
          "What of the region is meant.");
  static final ConfigKey<Boolean> COLD =
      ConfigKeys.flag(
          "cold", false, "Whether the nodes that stand in are started anew just before.");

  static final ConfigKey<Duration> RTO =
      ConfigKeys.duration(
          "objectives.rto",
          "10s",
          "1ms",
          "1d",
          "From the fault until all requests are answered again, and in time.");
  static final ConfigKey<Duration> RPO =
      ConfigKeys.duration(
          "objectives.rpo",
          "10s",
          "0ms",
          "1d",
          "For how long before the fault acknowledged writes of durability REGION may be missing"
              + " elsewhere while the region is away.");
  static final ConfigKey<Double> ERRORS =
      percent("objectives.error-rate", "0.5", "Of the requests from the fault until the heal.");
  static final ConfigKey<Duration> P99 =
      ConfigKeys.duration(
          "objectives.p99",
          "500ms",
          "1ms",
          "1m",
          "Of the requests begun after the recovery, until the heal.");
  static final ConfigKey<Double> STALE =
      percent("objectives.stale", "100", "Of the answers that may say that they lack something.");

  static final ConfigKey<Integer> SESSIONS =
      ConfigKeys.number(
          "load.sessions", 30, 2, 10_000, "Of all regions, one request under way each.");
  static final ConfigKey<Duration> THINK =
      ConfigKeys.duration(
          "load.think", "150ms", "0ms", "1m", "How long a session waits after an answer.");
  static final ConfigKey<Integer> CHANNELS =
      ConfigKeys.number("load.channels", 40, 1, 10_000, "Channels that the sessions share.");
  static final ConfigKey<Double> STRONG =
      percent("load.strong", "0", "Of the reads, at level STRONG.");
  static final ConfigKey<Double> EVERY_REGION =
      percent("load.every-region", "0", "Of the writes, kept in every region.");
  static final ConfigKey<Integer> HOT_READS =
      ConfigKeys.number(
          "load.hot-reads", 0, 0, 100_000, "Of one channel, a second in each region.");
  static final ConfigKey<Integer> SURGE =
      ConfigKeys.number(
          "load.surge",
          0,
          0,
          100_000,
          "During a surge, more requests a second: at most, as they rise until some are refused.");
  static final ConfigKey<Integer> SEED =
      ConfigKeys.number("load.seed", 1, 0, Integer.MAX_VALUE, "Of what the sessions choose.");

  static final ConfigKey<Duration> PRECONDITIONS =
      ConfigKeys.duration(
          "preconditions", "3s", "1s", "1h", "For so long all must be calm before.");
  static final ConfigKey<Duration> PATIENCE =
      ConfigKeys.duration(
          "patience", "60s", "1s", "1d", "How long that, and the return, may take.");
  static final ConfigKey<Duration> BASELINE =
      ConfigKeys.duration("baseline", "5s", "1s", "1d", "How long is measured before the fault.");
  static final ConfigKey<List<Integer>> STEPS =
      ConfigKeys.list(
          "steps",
          "1,25,75,100",
          "percentages that rise, 1 to 100",
          "How much an evacuation sends away, step by step.",
          Integer::valueOf,
          DrillKeys::isRising);
  static final ConfigKey<Duration> STEP =
      ConfigKeys.duration("step", "5s", "1s", "1d", "How long each step but the last lasts.");
  static final ConfigKey<Duration> HOLD =
      ConfigKeys.duration(
          "hold", "10s", "1s", "30d", "How long the fault, or the last step, lasts.");
  static final ConfigKey<Duration> SETTLE =
      ConfigKeys.duration(
          "settle", "3s", "1s", "1d", "How long the load goes on after the return.");
  static final ConfigKey<Duration> EXPIRY =
      ConfigKeys.duration(
          "expiry", "60s", "1s", "30d", "After it a fault ends by itself, whoever controls it.");
  static final ConfigKey<Duration> GC_GRACE =
      ConfigKeys.duration(
          "gc-grace",
          "10d",
          "1s",
          "365d",
          "gc_grace_seconds of the tables: nothing is kept away so long.");

  static final ConfigKey<Double> STOP_ERRORS =
      percent("stop.error-rate", "50", "Of the harmed region's requests: breaks off above.");
  static final ConfigKey<Double> STOP_SURVIVORS =
      percent("stop.survivor-error-rate", "5", "Of the other regions' requests: breaks off above.");
  static final ConfigKey<Duration> STOP_P99 =
      ConfigKeys.duration(
          "stop.survivor-p99",
          "3s",
          "1ms",
          "1m",
          "Of the other regions' requests: breaks off above.");
  static final ConfigKey<Duration> STOP_WINDOW =
      ConfigKeys.duration(
          "stop.window", "5s", "1s", "5m", "What the stop conditions look at, up to now.");

  static final ConfigKey<String> TARGETS =
      ConfigKeys.text(
          "cluster.regions",
          "",
          "Where clients reach another cluster than the demo's, in the order of failover:"
              + " eu/0 = HOST:PORT, HOST:PORT; us/1 = HOST:PORT.");
  static final ConfigKey<String> ADMIN =
      ConfigKeys.text(
          "cluster.admin",
          "",
          "Where operators reach it: eu = HOST:PORT, HOST:PORT; us = HOST:PORT.");
  static final ConfigKey<Duration> HOOK_TIMEOUT =
      ConfigKeys.duration("hooks.timeout", "30s", "1s", "1h", "Of each hook.");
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
    List<ConfigKey<?>> all = new ArrayList<>();
    all.addAll(List.of(ABOUT, MODE, REGION, PART, COLD, RTO, RPO, ERRORS, P99, STALE));
    all.addAll(List.of(SESSIONS, THINK, CHANNELS, STRONG, EVERY_REGION, HOT_READS, SURGE, SEED));
    all.addAll(
        List.of(PRECONDITIONS, PATIENCE, BASELINE, STEPS, STEP, HOLD, SETTLE, EXPIRY, GC_GRACE));
    all.addAll(List.of(STOP_ERRORS, STOP_SURVIVORS, STOP_P99, STOP_WINDOW));
    all.addAll(List.of(TARGETS, ADMIN, HOOK_TIMEOUT));
    all.addAll(HOOKS);
    return all;
  }

  private static ConfigKey<String> hook(String name, String meaning) {
    return ConfigKeys.of("hooks." + name, "", "a command for /bin/sh", meaning, text -> text);
  }

  private static ConfigKey<Double> percent(String name, String fallback, String meaning) {
    return ConfigKeys.of(
        name,
        fallback,
        "0 to 100, in percent",
        meaning,
        text -> {
          double value = Double.parseDouble(text);
          if (!(value >= 0 && value <= ALL)) {
            throw new IllegalArgumentException("not a percentage");
          }
          return value;
        });
  }

  private static boolean isRising(List<Integer> steps) {
    for (int i = 0; i < steps.size(); i++) {
      int before = i == 0 ? 0 : steps.get(i - 1);
      if (steps.get(i) <= before || steps.get(i) > ALL) {
        return false;
      }
    }
    return !steps.isEmpty();
  }
}
