package dev.weir.chaos.drill.spec;

import dev.weir.chaos.drill.spec.FaultScope.Part;
import dev.weir.node.foundation.config.ConfigException;
import dev.weir.node.foundation.config.ConfigFile;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A parsed drill file: the fault to inject, the load to run meanwhile, and the objectives to meet.
 *
 * @param name the file name without its extension
 * @param cold whether the other regions' nodes are restarted just before the fault
 * @param targets the cluster's regions in failover order; empty for the demo
 * @param hash hash of the file and the {@code --set} values
 */
public record DrillSpec(
    String name,
    String about,
    FaultMode mode,
    FaultScope scope,
    boolean cold,
    Objectives objectives,
    LoadSpec load,
    CqlSpec cql,
    PhaseDurations timing,
    StopConditions stop,
    ShellHooks hooks,
    List<RegionEndpoints> targets,
    String hash) {

  public DrillSpec {
    targets = List.copyOf(targets);
  }

  /**
   * Parses a file.
   *
   * @param set values that override the file, by key
   * @throws ConfigException listing all mistakes
   */
  public static DrillSpec read(ConfigFile file, Map<String, String> set) {
    return new SpecReader(file, set).read(nameOf(file), hash(file, set));
  }

  /** Whether the drill runs on the demo rather than on a cluster named in the file. */
  public boolean targetsDemo() {
    return targets.isEmpty();
  }

  private static String nameOf(ConfigFile file) {
    String last = file.name().substring(file.name().lastIndexOf('/') + 1);
    return last.replaceAll("\\.ya?ml$", "");
  }

  private static String hash(ConfigFile file, Map<String, String> set) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256")
              .digest((file.text() + new TreeMap<>(set)).getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /**
   * Whether the fault ends within a driver's default timeout. Any check during it would prolong it.
   */
  public boolean isBlip() {
    return mode == FaultMode.PAUSE && timing.away(mode).toSeconds() < 2;
  }

  /** Whether a database is down for long enough to read what a surviving region lacks. */
  public boolean measuresRpo() {
    boolean stopsProcesses = mode == FaultMode.KILL || (mode == FaultMode.PAUSE && !isBlip());
    return mode == FaultMode.DATABASE_ONLY
        || (stopsProcesses && Set.of(Part.REGION, Part.DATABASE, Part.ZONE).contains(scope.part()));
  }
}
