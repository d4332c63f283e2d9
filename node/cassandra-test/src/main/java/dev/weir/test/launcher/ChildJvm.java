package dev.weir.test.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A JVM that runs an unpacked bundle, and answers requests through its {@link ParentPipe}. */
public final class ChildJvm {
  private static final System.Logger LOG = System.getLogger("dev.weir.test");

  /** Exceeds the child's own limits, whose errors say more. */
  private static final Duration REPLY_LIMIT = Duration.ofMinutes(10);

  private static final int LOG_TAIL_LINES = 20;

  private final Process process;
  private final CompletableFuture<String> exited = new CompletableFuture<>();
  private volatile CompletableFuture<String> reply = new CompletableFuture<>();

  private ChildJvm(Process process) {
    this.process = process;
  }

  /** Starts the process without waiting for it. */
  public static ChildJvm launch(Path bundle, String mainClass) {
    var builder =
        new ProcessBuilder(
            JavaHome.find().resolve("bin/java").toString(),
            "-Xms32m",
            "-Xmx1g",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+ExitOnOutOfMemoryError",
            // Each node opens an event loop and a driver session per processor.
            "-XX:ActiveProcessorCount=2",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-cp",
            bundle.resolve("classes") + File.pathSeparator + bundle + File.separator + "*",
            mainClass);
    // The environment's JVM options are meant for the tests. The child would fail to start with a
    // second garbage collector or debugger.
    builder
        .environment()
        .keySet()
        .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    try {
      ChildJvm child = new ChildJvm(builder.redirectErrorStream(true).start());
      Thread reader = new Thread(child::readOutput, "weir-test-output");
      reader.setDaemon(true);
      reader.start();
      return child;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + builder.command().get(0), e);
    }
  }

  /** Whether the process runs. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /**
   * Sends a request and waits for its reply. An interrupt is kept for later, because an abandoned
   * start would leave a server running.
   *
   * @throws IllegalStateException with the child's error
   */
  public synchronized void request(List<String> words) {
    String error = send(words).join();
    if (!error.isEmpty()) {
      throw new IllegalStateException(error);
    }
  }

  private CompletableFuture<String> send(List<String> words) {
    CompletableFuture<String> next = new CompletableFuture<>();
    reply = next;
    try {
      Writer input = process.outputWriter(UTF_8);
      input.write(
          words.stream()
              .map(word -> URLEncoder.encode(word, UTF_8))
              .collect(Collectors.joining(" ", "", "\n")));
      input.flush();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "the child has exited, and its output says why", e);
    }
    return next.applyToEither(exited, error -> error)
        .orTimeout(REPLY_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(timeout -> {
          process.destroyForcibly();
          return "the server's process was killed after %d minutes without a reply"
              .formatted(REPLY_LIMIT.toMinutes());
        });
  }

  private void readOutput() {
    List<String> tail = new ArrayList<>();
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(ParentPipe.REPLY)) {
          reply.complete(URLDecoder.decode(line.substring(ParentPipe.REPLY.length()), UTF_8));
        } else {
          LOG.log(System.Logger.Level.WARNING, line);
          tail.add(line);
          if (tail.size() > LOG_TAIL_LINES) {
            tail.remove(0);
          }
        }
      }
    } catch (IOException e) {
      tail.add(e.toString());
    }
    exited.complete(
        "the server's process exited with status %d. Its last output:%n%s"
            .formatted(process.onExit().join().exitValue(), String.join("\n", tail)));
  }
}
