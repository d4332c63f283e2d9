package dev.weir.test;

import dev.weir.test.launcher.ParentPipe;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The main class of the process that runs all nodes of one test JVM, and exits with that JVM. */
final class NodeHost {
  private final ParentPipe parent = new ParentPipe();
  private final Map<String, HostedRegions> servers = new HashMap<>();

  private NodeHost() {}

  public static void main(String[] arguments) throws IOException {
    NodeHost host = new NodeHost();
    // Requests run on another thread, so that this one notices the parent's exit during a start.
    var worker = Executors.newSingleThreadExecutor();
    try {
      for (List<String> next = host.parent.next(); !next.isEmpty(); next = host.parent.next()) {
        List<String> request = next;
        var unused =
            CompletableFuture.runAsync(() -> host.serve(request), worker)
                .whenComplete((done, failure) -> host.reply(failure));
      }
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private void serve(List<String> request) {
    String id = request.get(1);
    List<String> arguments = request.subList(2, request.size());
    HostedRegions server = servers.computeIfAbsent(id, key -> new HostedRegions());
    switch (HostCommand.valueOf(request.get(0))) {
      case CONFIGURE -> server.configure(settings(arguments));
      case LAUNCH -> server.launch(arguments);
      case KILL -> arguments.forEach(server::kill);
      case CLOSE -> {
        servers.remove(id);
        server.killAll();
      }
    }
  }

  private void reply(@Nullable Throwable failure) {
    if (failure == null) {
      parent.done();
    } else {
      parent.failed(Objects.requireNonNullElse(failure.getCause(), failure));
    }
  }

  private static Map<String, String> settings(List<String> words) {
    Map<String, String> settings = new HashMap<>();
    for (int i = 0; i < words.size(); i += 2) {
      settings.put(words.get(i), words.get(i + 1));
    }
    return settings;
  }
}
