package dev.weir.test;

import dev.weir.test.cassandra.CassandraServer;
import dev.weir.test.launcher.CacheDirectory;
import dev.weir.test.launcher.ChildJvm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The test's handle on one server's nodes in the {@link NodeHost}, from start to close. */
final class RunningNodes implements AutoCloseable {
  /** All servers of a JVM share one host, so that only the first pays for loading classes. */
  private static @Nullable ChildJvm sharedHost;

  private final String id = UUID.randomUUID().toString();
  private final ChildJvm host = host();
  private final CassandraServer database = CassandraServer.create();

  private RunningNodes() {}

  private static synchronized ChildJvm host() {
    if (sharedHost == null || !sharedHost.isAlive()) {
      // A name, because the class can be loaded only in the child.
      sharedHost =
          ChildJvm.launch(CacheDirectory.located().unpacked("node"), "dev.weir.test.NodeHost");
    }
    return sharedHost;
  }

  /** Starts all regions, or leaves none running. */
  static RunningNodes start(ServerPlan plan) {
    RunningNodes nodes = new RunningNodes();
    try {
      for (String region : plan.regions()) {
        List<String> words = new ArrayList<>();
        plan.nodeSettings(region, nodes.database)
            .forEach((key, value) -> Collections.addAll(words, key, value));
        nodes.send(HostCommand.CONFIGURE, words);
      }
      nodes.launch(plan.regions());
      return nodes;
    } catch (RuntimeException e) {
      try (nodes) {
        throw e;
      }
    }
  }

  void launch(List<String> regions) {
    send(HostCommand.LAUNCH, regions);
  }

  void kill(String region) {
    send(HostCommand.KILL, List.of(region));
  }

  @Override
  public void close() {
    try (database) {
      if (host.isAlive()) {
        send(HostCommand.CLOSE, List.of());
      }
    }
  }

  private void send(HostCommand command, List<String> arguments) {
    host.request(Stream.concat(Stream.of(command.name(), id), arguments.stream()).toList());
  }
}
