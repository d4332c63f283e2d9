package dev.weir.chaos.bench.fanout;

import dev.weir.chaos.cluster.JavaCommand;
import dev.weir.chaos.load.CpuTime;
import dev.weir.chaos.load.JitActivity;
import dev.weir.node.embedded.ChildProcess;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** A server process whose CPU time is measured. */
public final class ServerProcess implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private static final Duration START_LIMIT = Duration.ofMinutes(1);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);
  private static final int TRIES = 1_200;
  private static final long PAUSE_NANOS = 50_000_000;

  private final ChildProcess process;
  private final int port;

  private ServerProcess(ChildProcess process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a main class of this package with a 512 MB heap and the optimising compiler. Blocks. */
  static ServerProcess java(Class<?> main, int bytes) throws IOException {
    return java(main, List.of(Integer.toString(bytes)));
  }

  static ServerProcess java(Class<?> main, List<String> arguments) throws IOException {
    ChildProcess process =
        start(JavaCommand.of(List.of("-Xms512m", "-Xmx512m"), main.getName(), arguments));
    try {
      return new ServerProcess(process, ServerBootstraps.portIn(process.awaitLine(START_LIMIT)));
    } catch (IOException e) {
      process.kill();
      throw new IOException(main.getSimpleName() + " did not become ready: " + e.getMessage(), e);
    }
  }

  /** Starts Redis without persistence; empty if it is not on the PATH. Blocks. */
  static Optional<ServerProcess> redis() throws IOException {
    int port = freePort();
    return program(
        port,
        List.of(
            "redis-server",
            "--port",
            Integer.toString(port),
            "--bind",
            HOST,
            "--save",
            "",
            "--appendonly",
            "no"));
  }

  /** Starts HAProxy in TCP mode in front of one server; empty if it is not on the PATH. Blocks. */
  public static Optional<ServerProcess> haproxy(NodeAddress server) throws IOException {
    int port = freePort();
    Path config = Files.createTempFile("haproxy", ".cfg");
    try {
      Files.writeString(
          config,
          """
          listen cql
            mode tcp
            bind %s:%s
            timeout connect 5s
            timeout client 1h
            timeout server 1h
            server database %s
          """
              .formatted(HOST, port, server));
      return program(port, List.of("haproxy", "-db", "-f", config.toString()));
    } finally {
      Files.delete(config);
    }
  }

  /** Starts DataStax's cql-proxy with its defaults; empty if it is not on the PATH. Blocks. */
  public static Optional<ServerProcess> cqlProxy(NodeAddress database) throws IOException {
    int port = freePort();
    return program(
        port,
        List.of(
            "cql-proxy",
            "--bind=" + HOST + ":" + port,
            "--contact-points=" + database.host(),
            "--port=" + database.port()));
  }

  /** Starts {@code weir proxy} as an operator does, with its start-up cache in a folder. Blocks. */
  public static ServerProcess weirProxy(Path launcher, NodeAddress database, Path caches)
      throws IOException {
    int port = freePort();
    List<String> command =
        List.of(
            "env",
            "CACHE_DIRECTORY=" + caches,
            launcher.toString(),
            "proxy",
            database.toString(),
            "--until-input-ends",
            "--listen=" + HOST + ":" + port,
            "--set=admin.listen=" + HOST + ":0");
    return program(port, command).orElseThrow(() -> new IOException("env is not on the PATH"));
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private static Optional<ServerProcess> program(int port, List<String> command)
      throws IOException {
    if (Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":"))
        .noneMatch(folder -> Files.isExecutable(Path.of(folder, command.getFirst())))) {
      return Optional.empty();
    }
    ChildProcess process = start(command);
    for (int i = 0; i < TRIES; i++) {
      try (Socket socket = new Socket(HOST, port)) {
        return Optional.of(new ServerProcess(process, socket.getPort()));
      } catch (IOException e) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    process.kill();
    throw new IOException(command.getFirst() + " did not open its port");
  }

  private static ChildProcess start(List<String> command) throws IOException {
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    // Settings of the shell may point cql-proxy or Weir at a production database.
    builder.environment().keySet().removeIf(name -> name.matches("(ASTRA|WEIR)_.*"));
    return ChildProcess.start(
        "the measured server", builder, line -> ServerBootstraps.portIn(line) > 0, _ -> {});
  }

  public NodeAddress address() {
    return new NodeAddress(HOST, port);
  }

  public long pid() {
    return process.pid();
  }

  int port() {
    return port;
  }

  /** Returns the CPU time since the process started. */
  long cpuNanos() {
    return CpuTime.nanos(process.pid());
  }

  /** Returns the part of that time that JIT compilers took. */
  long compilerNanos() {
    return JitActivity.nanos(process.pid());
  }

  @Override
  public void close() {
    process.closeInput();
    if (!process.exitsWithin(Duration.ofSeconds(1))) {
      // Redis and the proxies ignore their input.
      process.handle().destroy();
    }
    process.awaitExitOrKill(STOP_LIMIT);
  }
}
