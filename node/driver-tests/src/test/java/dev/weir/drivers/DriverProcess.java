package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.awaitility.core.ConditionTimeoutException;

/** A program that uses a CQL driver in a process of its own. Closing kills the process. */
final class DriverProcess implements AutoCloseable {

  static final Path HOME = Path.of(System.getProperty("weir.home")).toAbsolutePath().normalize();

  static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The example's lock file pins the Node.js driver for all tests. */
  static final Path CHAT_EXAMPLE = HOME.resolve("docs/examples/chat");

  /** Debian's python3-cassandra is visible only to the system's interpreter. */
  private static final String PYTHON = "/usr/bin/python3";

  private static final Duration WAIT_LIMIT = Duration.ofMinutes(5);
  private static final int SHOWN_CHARACTERS = 500;

  /** Where Debian's golang-github-gocql-gocql-dev puts the driver's sources. */
  private static final String GO_PATH = "/usr/share/gocode";

  private static final Set<String> BUILT_GO_PROGRAMS = new HashSet<>();
  private static boolean nodeDriverInstalled;

  private final Path output = Files.createTempFile("weir-driver", ".out");
  private final Path errors = Files.createTempFile("weir-driver", ".err");
  private final Process process;
  private final Duration limit;

  DriverProcess(ProcessBuilder command) throws IOException {
    this(command, WAIT_LIMIT);
  }

  /** Each wait for the program fails after {@code limit}. */
  DriverProcess(ProcessBuilder command, Duration limit) throws IOException {
    this.limit = limit;
    process = command.redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
  }

  /** Returns a test resource of this package. */
  static Path resource(String name) {
    return HOME.resolve("node/driver-tests/src/test/resources/dev/weir/drivers", name);
  }

  /** Runs a main class with a quick start. */
  static ProcessBuilder java(String classPath, Class<?> main, String... arguments) {
    return java(classPath, main.getName(), arguments);
  }

  /** {@code main} may also be a source file. */
  static ProcessBuilder java(String classPath, String main, String... arguments) {
    List<String> flags = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    return new ProcessBuilder(JavaCommand.of(flags, classPath, main, List.of(arguments)));
  }

  /** Runs a Node.js script that can require {@code cassandra-driver}. */
  static ProcessBuilder node(Path script, String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder command = command("node", script, arguments);
    command.environment().put("NODE_PATH", installNodeDriver().toString());
    return command;
  }

  /** Runs a Python script that can import {@code cassandra}. */
  static ProcessBuilder python(Path script, String... arguments) {
    ProcessBuilder command = command(PYTHON, script, arguments);
    command.environment().put("PYTHONUNBUFFERED", "1");
    command.environment().put("PYTHONUTF8", "1");
    return command;
  }

  /** Builds a Go program that can import gocql, once, and runs it. */
  static synchronized ProcessBuilder go(Path source, String... arguments)
      throws IOException, InterruptedException {
    String program =
        HOME.resolve("node/driver-tests/target/go", source.getFileName() + ".bin").toString();
    if (!BUILT_GO_PROGRAMS.contains(program)) {
      assertThat(Path.of(GO_PATH, "src/github.com/gocql/gocql"))
          .as("gocql; install golang-go and golang-github-gocql-gocql-dev")
          .isDirectory();
      ProcessBuilder build = new ProcessBuilder("go", "build", "-o", program, source.toString());
      build.environment().put("GO111MODULE", "off");
      build.environment().put("GOPATH", GO_PATH);
      try (DriverProcess go = new DriverProcess(build)) {
        go.finish();
      }
      BUILT_GO_PROGRAMS.add(program);
    }
    ProcessBuilder command = new ProcessBuilder(program);
    command.command().addAll(List.of(arguments));
    return command;
  }

  private static ProcessBuilder command(String interpreter, Path script, String... arguments) {
    ProcessBuilder command = new ProcessBuilder(interpreter, script.toString());
    command.command().addAll(List.of(arguments));
    return command;
  }

  private static synchronized Path installNodeDriver() throws IOException, InterruptedException {
    Path directory =
        Files.createDirectories(HOME.resolve("node/driver-tests/target/nodejs-driver"));
    if (!nodeDriverInstalled) {
      for (String file : List.of("package.json", "package-lock.json")) {
        Files.copy(
            CHAT_EXAMPLE.resolve(file),
            directory.resolve(file),
            StandardCopyOption.REPLACE_EXISTING);
      }
      ProcessBuilder command =
          new ProcessBuilder("npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit");
      try (DriverProcess npm = new DriverProcess(command.directory(directory.toFile()))) {
        npm.finish();
      }
      nodeDriverInstalled = true;
    }
    return directory.resolve("node_modules");
  }

  /** Waits for the first line of output with this prefix, and returns the rest of the line. */
  String awaitLine(String prefix) throws IOException {
    try {
      await().atMost(limit).until(() -> !process.isAlive() || line(prefix).isPresent());
    } catch (ConditionTimeoutException _) {
      // The assertion below fails with the program's output.
    }
    Optional<String> line = line(prefix);
    assertThat(line).as("a line '%s'; %s", prefix, describe()).isPresent();
    return line.orElseThrow().substring(prefix.length());
  }

  private Optional<String> line(String prefix) throws IOException {
    return lines().stream().filter(line -> line.startsWith(prefix)).findFirst();
  }

  /** Fails with the program's errors if it has exited. */
  void assertRunning() throws IOException {
    assertThat(process.isAlive()).as("running; errors:%n%s", Files.readString(errors)).isTrue();
  }

  /** Returns the output so far. */
  List<String> lines() throws IOException {
    String text = Files.readString(output);
    String completeLines = text.substring(0, text.lastIndexOf('\n') + 1);
    return completeLines.lines().toList();
  }

  /** Closes the program's standard input, waits for exit status 0, and returns its output. */
  List<String> finish() throws IOException, InterruptedException {
    process.getOutputStream().close();
    String outcome =
        process.waitFor(limit)
            ? "status " + process.exitValue()
            : "still running %d s after its input ended".formatted(limit.toSeconds());
    assertThat(outcome).as("%s", describe()).isEqualTo("status 0");
    return Files.readAllLines(output);
  }

  private String describe() throws IOException {
    String text = Files.readString(output);
    return "the output ends at %s with:%n%s%nerrors:%n%s"
        .formatted(
            Files.getLastModifiedTime(output),
            text.substring(Math.max(0, text.length() - SHOWN_CHARACTERS)),
            Files.readString(errors));
  }

  @Override
  public void close() throws IOException {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    assertThat(process.destroyForcibly().onExit())
        .as("the end of the killed process %d", process.pid())
        .succeedsWithin(limit);
    Files.delete(output);
    Files.delete(errors);
  }
}
