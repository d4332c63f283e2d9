package dev.weir.chaos.cluster;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.embedded.SigintShield;
import dev.weir.node.text.MultilineError;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** A node's process. It stops when its standard input closes, so it never outlives its parent. */
final class NodeProcess {

  /** The node prints this at the start of a line when it is ready. */
  private static final String READY = "ready";

  /** Prefix of the environment variables that configure a node. */
  private static final String SETTINGS = "WEIR_";

  private static final int LOG_LINES = 10;
  private static final int KILL_SECONDS = 10;

  private final NodePlan plan;
  private final Path log;
  private final Process process;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  private NodeProcess(NodePlan plan, Path log, Process process) {
    this.plan = plan;
    this.log = log;
    this.process = process;
  }

  /**
   * Starts the process without waiting for it.
   *
   * @param command built by {@link NodeCommandLine}
   * @param environment additional variables
   * @param log the file to append to
   */
  static NodeProcess launch(
      NodePlan plan, List<String> command, Map<String, String> environment, Path log) {
    try {
      ProcessBuilder builder =
          new ProcessBuilder(SigintShield.of(inside(plan, command)))
              .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
      // Settings of the shell may name a production database.
      builder.environment().keySet().removeIf(name -> name.startsWith(SETTINGS));
      builder.environment().putAll(environment);
      Process process = builder.start();
      NodeProcess node = new NodeProcess(plan, log, process);
      // Reading a pipe blocks a virtual thread's carrier. With as many nodes as cores, all other
      // virtual threads would starve.
      Thread.ofPlatform().daemon().name("output of " + plan.id()).start(node::read);
      return node;
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.FILE_UNREADABLE, "cannot start %s: %s".formatted(plan.id(), e.getMessage()), e);
    }
  }

  private static List<String> inside(NodePlan plan, List<String> command) {
    List<String> all = new ArrayList<>();
    plan.namespace().ifPresent(name -> all.addAll(List.of("ip", "netns", "exec", name)));
    all.addAll(command);
    return all;
  }

  private void read() {
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(READY)) {
          ready.complete(null);
        }
      }
    } catch (IOException e) {
      ready.completeExceptionally(e);
    }
    ready.completeExceptionally(new IOException("the process ended"));
  }

  NodePlan plan() {
    return plan;
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  void awaitReady(Duration limit) {
    try {
      ready.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw notReady("the wait was interrupted", e);
    } catch (ExecutionException e) {
      throw notReady(String.valueOf(e.getMessage()), e);
    } catch (TimeoutException e) {
      throw notReady("it took longer than " + limit.toSeconds() + " s", e);
    }
  }

  private WeirException notReady(String reason, Exception cause) {
    return new NotReady(
        "node %s did not become ready: %s; its log, %s, ends with:\n%s"
            .formatted(plan.id(), reason, log, lastLines()),
        cause);
  }

  private String lastLines() {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    } catch (IOException e) {
      return "(it cannot be read: " + e.getMessage() + ")";
    }
  }

  /** Makes the node drain and stop. Does not wait. */
  void requestStop() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      process.destroy();
    }
  }

  /** Blocks until the process has exited. Kills it after {@code limit}. */
  void awaitEnd(Duration limit) {
    try {
      if (!process.waitFor(limit)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  /** Kills the process and its descendants (SIGKILL), as a power cut would. */
  void kill() {
    List<ProcessHandle> all =
        Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(each -> each.onExit().orTimeout(KILL_SECONDS, TimeUnit.SECONDS).join());
  }

  /** A failed start, with the last lines of the node's log. */
  private static final class NotReady extends WeirException implements MultilineError {
    NotReady(String message, Exception cause) {
      super(ErrorCode.UNAVAILABLE, message, cause);
    }
  }
}
