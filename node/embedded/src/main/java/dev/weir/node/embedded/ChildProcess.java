package dev.weir.node.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A long-running child process: start it, wait for a line, close its input, wait for its exit, kill
 * it. Thread-safe.
 *
 * <p>The child's standard input stays open until {@link #closeInput} or the parent's death. A child
 * that exits at the end of its input therefore never outlives its parent.
 *
 * <p>The child ignores SIGINT. Ctrl-C reaches every process of a terminal, and a child that exited
 * on it would fail the requests that its parent is still serving.
 */
public final class ChildProcess {
  private static final Logger LOG = LoggerFactory.getLogger(ChildProcess.class);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

  /**
   * A shell script that ignores SIGINT, unsets the environment's JVM options, and runs the command
   * under the same process id. A JVM keeps an ignored signal ignored. The options are meant for the
   * parent: a second garbage collector, or an agent on the same port, would stop the child.
   */
  private static final String SHIELD =
      "trap '' INT; unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; exec \"$@\"";

  private final String name;
  private final Process process;
  private final CompletableFuture<String> awaitedLine = new CompletableFuture<>();

  private ChildProcess(String name, Process process) {
    this.name = name;
    this.process = process;
  }

  /**
   * Starts the process without waiting. A daemon thread reads its standard output, or its standard
   * error if the builder redirects the output.
   *
   * @param name names the process in logs and in the thread's name
   * @param builder serves one start, because its command gets a prefix
   * @param awaited recognises the line for {@link #awaitLine}
   * @param lines receives every line, on the reading thread
   */
  public static ChildProcess start(
      String name, ProcessBuilder builder, Predicate<String> awaited, Consumer<String> lines)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", SHIELD, "sh"));
    command.addAll(builder.command());
    Process process = builder.command(command).start();
    BufferedReader output =
        builder.redirectOutput().equals(Redirect.PIPE)
            ? process.inputReader(UTF_8)
            : process.errorReader(UTF_8);
    var child = new ChildProcess(name, process);
    // Reading a pipe blocks a virtual thread's carrier. With as many children as cores, all other
    // virtual threads would starve.
    Thread.ofPlatform()
        .daemon()
        .name("output of " + name)
        .start(() -> child.read(output, awaited, lines));
    return child;
  }

  private void read(BufferedReader output, Predicate<String> awaited, Consumer<String> lines) {
    try (output) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        lines.accept(line);
        if (awaited.test(line)) {
          awaitedLine.complete(line);
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot read from {}: {}", name, e.toString());
    } finally {
      awaitedLine.completeExceptionally(new IOException("the output ended"));
    }
  }

  /**
   * Blocks until the process has printed an awaited line, and returns the first one.
   *
   * @throws IOException if the output ends, the limit passes or the thread is interrupted
   */
  public String awaitLine(Duration limit) throws IOException {
    try {
      return awaitedLine.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the wait was interrupted", e);
    } catch (ExecutionException e) {
      throw new IOException("the process ended", e);
    } catch (TimeoutException e) {
      throw new IOException("it took longer than " + limit.toSeconds() + " s", e);
    }
  }

  /** Writes a line to the standard input. A process that has exited misses it. */
  void writeLine(String line) {
    try {
      process.outputWriter(UTF_8).append(line + "\n").flush();
    } catch (IOException e) {
      LOG.debug("cannot write to {}: {}", name, e.toString());
    }
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the handle. Its signals leave the pipes open. */
  public ProcessHandle handle() {
    return process.toHandle();
  }

  /** Completes when the process has exited. */
  public CompletableFuture<?> onExit() {
    return process.onExit();
  }

  /** Valid only after the process has exited. */
  int exitStatus() {
    return process.exitValue();
  }

  /** Closes the standard input, which asks the process to stop. Does not wait. */
  public void closeInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException _) {
      process.destroy();
    }
  }

  /** Waits for the exit. Returns false after the limit, or on an interrupt, which stays set. */
  public boolean exitsWithin(Duration limit) {
    try {
      return process.waitFor(limit);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits for the exit. Kills the process after the limit, or on an interrupt. */
  public void awaitExitOrKill(Duration limit) {
    if (!exitsWithin(limit)) {
      kill();
    }
  }

  /** Sends SIGKILL and waits uninterruptibly for the exit. */
  public void kill() {
    process.destroyForcibly();
    try {
      process.onExit().orTimeout(KILL_LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException _) {
      LOG.error("process {} of {} is still running after SIGKILL", process.pid(), name);
    }
  }
}
