package dev.weir.chaos.drill.spec;

import dev.weir.node.foundation.config.ConfigFile;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses a drill file and validates the combination of its values. */
final class SpecReader {

  private final Settings settings;

  SpecReader(ConfigFile file, Map<String, String> set) {
    this.settings = Settings.of(DrillKeys.all(), Optional.of(file), Map.of(), set);
  }

  DrillSpec read(String name, String hash) {
    FaultMode mode = get(DrillKeys.MODE);
    FaultScope scope = new FaultScope(get(DrillKeys.REGION), get(DrillKeys.PART));
    PhaseDurations timing = timing();
    ShellHooks hooks = hooks();
    List<RegionEndpoints> targets = targets();
    DrillSpec spec =
        new DrillSpec(
            name,
            get(DrillKeys.ABOUT),
            mode,
            scope,
            get(DrillKeys.COLD),
            new Objectives(
                get(DrillKeys.RTO),
                get(DrillKeys.RPO),
                get(DrillKeys.ERRORS),
                get(DrillKeys.P99),
                get(DrillKeys.STALE)),
            load(),
            cql(targets.isEmpty()),
            timing,
            new StopConditions(
                get(DrillKeys.STOP_ERRORS),
                get(DrillKeys.STOP_SURVIVORS),
                get(DrillKeys.STOP_P99),
                get(DrillKeys.STOP_WINDOW)),
            hooks,
            targets,
            hash);
    requireFit(spec);
    settings.check();
    return spec;
  }

  private <T> T get(ConfigKey<T> key) {
    return settings.get(key);
  }

  private LoadSpec load() {
    return new LoadSpec(
        get(DrillKeys.SESSIONS),
        get(DrillKeys.THINK),
        get(DrillKeys.CHANNELS),
        get(DrillKeys.CROSS_REGION),
        get(DrillKeys.STRONG),
        get(DrillKeys.EVENTUAL),
        get(DrillKeys.EVERY_REGION),
        get(DrillKeys.HOT_READS),
        get(DrillKeys.SCROLLERS),
        get(DrillKeys.SURGE),
        get(DrillKeys.SEED));
  }

  private CqlSpec cql(boolean isDemo) {
    Optional<Path> driver = driverFile(DrillKeys.CQL_DRIVER, isDemo);
    return new CqlSpec(
        get(DrillKeys.CQL) && (isDemo || driver.isPresent()),
        driver,
        driverFile(DrillKeys.DIRECT_DRIVER, isDemo));
  }

  private Optional<Path> driverFile(ConfigKey<String> key, boolean isDemo) {
    Optional<Path> file = Optional.of(get(key)).filter(name -> !name.isEmpty()).map(Path::of);
    if (isDemo && file.isPresent()) {
      settings.reject(key, "nothing, unless cluster.regions names your cluster");
    }
    return file;
  }

  private PhaseDurations timing() {
    return new PhaseDurations(
        get(DrillKeys.PRECONDITIONS),
        get(DrillKeys.PATIENCE),
        get(DrillKeys.BASELINE),
        get(DrillKeys.STEPS),
        get(DrillKeys.STEP),
        get(DrillKeys.HOLD),
        get(DrillKeys.SETTLE),
        get(DrillKeys.EXPIRY),
        get(DrillKeys.GC_GRACE));
  }

  private ShellHooks hooks() {
    Map<String, String> commands = new HashMap<>();
    for (ConfigKey<String> key : DrillKeys.HOOKS) {
      String command = get(key);
      if (!command.isEmpty()) {
        commands.put(key.name().substring("hooks.".length()), command);
      }
    }
    return new ShellHooks(commands, get(DrillKeys.HOOK_TIMEOUT));
  }

  private List<RegionEndpoints> targets() {
    try {
      return RegionEndpoints.parse(get(DrillKeys.TARGETS), get(DrillKeys.ADMIN));
    } catch (IllegalArgumentException e) {
      settings.reject(DrillKeys.TARGETS, String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  private void requireFit(DrillSpec spec) {
    requirePart(spec);
    requireTimes(spec);
    requireHooks(spec);
    if (spec.cold() && !spec.mode().needsHealing()) {
      settings.reject(
          DrillKeys.COLD, "false: mode %s cannot restart nodes".formatted(spec.mode().word()));
    }
    if (spec.load().strongPercent() + spec.load().eventualPercent() > 100) {
      settings.reject(DrillKeys.EVENTUAL, "at most 100 together with load.strong");
    }
    boolean surges =
        spec.load().surge() > 0 || spec.load().hotReads() > 0 || spec.load().scrollers() > 0;
    if (spec.mode() == FaultMode.SURGE && !surges) {
      settings.reject(
          DrillKeys.SURGE, "mode surge needs load.surge, load.hot-reads or load.scrollers");
    }
    if (!spec.targetsDemo() && spec.targets().size() < 2) {
      settings.reject(DrillKeys.TARGETS, "two regions at least");
    }
    boolean knows =
        spec.targets().stream().anyMatch(t -> t.region().name().equals(spec.scope().region()));
    if (!spec.targetsDemo() && !knows) {
      settings.reject(DrillKeys.REGION, "one of cluster.regions");
    }
  }

  private void requirePart(DrillSpec spec) {
    FaultScope.Part part = spec.scope().part();
    boolean fits =
        switch (spec.mode()) {
          case PRACTICE, SURGE -> part == FaultScope.Part.REGION;
          case GRACEFUL -> part == FaultScope.Part.NODES || part == FaultScope.Part.OWNER;
          case KILL -> part != FaultScope.Part.LINK && part != FaultScope.Part.DATABASES;
          case PARTITION ->
              part == FaultScope.Part.LINK
                  || part == FaultScope.Part.NODES
                  || part == FaultScope.Part.OWNER;
          case ONE_WAY -> part == FaultScope.Part.LINK;
          case GRAY_SLOW ->
              part == FaultScope.Part.DATABASE
                  || part == FaultScope.Part.DATABASES
                  || part == FaultScope.Part.OWNER;
          case PAUSE -> part == FaultScope.Part.DATABASE || part == FaultScope.Part.OWNER;
          case DATABASE_ONLY, FLAKY -> part == FaultScope.Part.DATABASE;
        };
    if (!fits) {
      settings.reject(DrillKeys.PART, "a part that mode %s supports".formatted(spec.mode().word()));
    }
  }

  private void requireTimes(DrillSpec spec) {
    Duration away = spec.timing().away(spec.mode());
    if (spec.timing().expiry().compareTo(away) <= 0) {
      settings.reject(
          DrillKeys.EXPIRY,
          "more than steps and hold take, %d s".formatted(Math.ceilDiv(away.toMillis(), 1_000)));
    }
    boolean forgets = spec.timing().expiry().compareTo(spec.timing().gcGrace()) >= 0;
    if (forgets && spec.mode().causesOutage()) {
      settings.reject(
          DrillKeys.EXPIRY,
          "less than gc-grace: deleted messages could reappear when the region returns");
    }
  }

  private void requireHooks(DrillSpec spec) {
    if (spec.targetsDemo()) {
      return;
    }
    for (ConfigKey<String> key : DrillKeys.HOOKS) {
      String name = key.name().substring("hooks.".length());
      boolean isNeeded =
          (spec.mode().needsHealing()
                  && (name.equals(spec.mode().hook())
                      || name.equals(ShellHooks.HEAL)
                      || name.equals(ShellHooks.CHECK)))
              || (spec.cold() && name.equals(ShellHooks.COLD));
      if (isNeeded && spec.hooks().command(name).isEmpty()) {
        settings.reject(
            key,
            "a command: mode %s needs this hook on your own cluster".formatted(spec.mode().word()));
      }
    }
    if (spec.targets().stream().anyMatch(target -> target.admin().isEmpty())) {
      settings.reject(DrillKeys.ADMIN, "admin addresses for each of cluster.regions");
    }
  }
}
