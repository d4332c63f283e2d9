package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.nemesis.DatabaseFaultProxy;
import dev.weir.chaos.nemesis.FaultTools;
import dev.weir.chaos.nemesis.HealingWatchdog;
import dev.weir.chaos.nemesis.TestCertificateAuthority;
import dev.weir.chaos.nemesis.TwoRegionCluster;
import dev.weir.chaos.workload.UnrecordedReaders;
import dev.weir.client.WeirClient;
import dev.weir.messages.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The cluster and tools available to a fault.
 *
 * @param client a client with home region eu
 * @param crowd extra readers, whose operations are not recorded
 */
public record FaultContext(
    TwoRegionCluster regions,
    FaultTools tools,
    WeirClient client,
    UnrecordedReaders crowd,
    Ticker ticker) {

  /** The file with the nodes' keys. */
  public static final String KEYS = "nodes.p12";

  /** The longest time for which a process can stay frozen. */
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private static final Duration WATCHDOG_LIMIT = Duration.ofSeconds(10);

  DatabaseFaultProxy database() {
    return tools.database();
  }

  TestCertificateAuthority certificates() {
    return tools.certificates();
  }

  LocalCluster cluster() {
    return regions.cluster();
  }

  /** The region into which faults are injected. */
  RegionPlan eu() {
    return regions.eu();
  }

  List<NodePlan> nodes() {
    return regions.eu().nodes();
  }

  /** The only node with a debug port. */
  NodePlan debuggable() {
    return regions.eu().nodes().getFirst();
  }

  /** Starts a watchdog that resumes the given process if this one dies. */
  HealingWatchdog guard(long pid) {
    return HealingWatchdog.watch(
        LONGEST,
        "kill -CONT " + pid,
        WATCHDOG_LIMIT,
        cluster().directory().resolve("guardian.log").toFile());
  }

  /** Whether the kernel reports the process as stopped. */
  static boolean isStopped(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      return stat.substring(stat.lastIndexOf(')') + 2).startsWith("T");
    } catch (IOException _) {
      return false;
    }
  }
}
