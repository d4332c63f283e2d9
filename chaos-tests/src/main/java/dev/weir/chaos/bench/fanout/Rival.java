package dev.weir.chaos.bench.fanout;

import dev.weir.chaos.bench.load.NoFigureException;
import dev.weir.messages.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** A server in the fan-out benchmark, together with the way to connect to it. */
public final class Rival implements AutoCloseable {

  private static final int CONNECTIONS = 50;
  static final int DEPTH = 16;

  /** Size of an answer, including its frame. */
  private static final int BYTES = 8 << 10;

  /** Allows for the frame and for rounding the texts to equal lengths. */
  private static final int FRAME_BYTES = 100;

  private static final int REQUEST_BYTES = 40;

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final long PAUSE_NANOS = 5_000_000;

  private interface Asking {
    Callers callers(int port);
  }

  /**
   * The result of one window.
   *
   * @param cpuMicros server CPU time per answer
   */
  public record Figure(double perSecond, double cpuMicros) {}

  private final String name;
  private final ServerProcess server;
  private final Asking asking;

  private Rival(String name, ServerProcess server, Asking asking) {
    this.name = name;
    this.server = server;
    this.asking = asking;
  }

  /** Starts a node. All requests read the same channel. */
  public static Rival weir() throws IOException {
    return new Rival(
        "weir", ServerProcess.java(NodeServer.class, BYTES - FRAME_BYTES), port -> frames(port, 1));
  }

  /**
   * Returns the same node with a different channel for each request of a connection. Every answer
   * then carries its bytes.
   */
  public Rival apart() {
    return new Rival(name + ", 16 channels", server, port -> frames(port, DEPTH));
  }

  /** Starts the Netty echo server. */
  public static Rival echo() throws IOException {
    return new Rival(
        "netty echo", ServerProcess.java(EchoServer.class, BYTES), port -> frames(port, 1));
  }

  /** Starts the grpc-java server. */
  public static Rival grpc() throws IOException {
    return new Rival(
        "grpc-java",
        ServerProcess.java(GrpcServer.class, BYTES),
        port -> new GrpcCallers(port, CONNECTIONS, DEPTH, REQUEST_BYTES));
  }

  /** Starts Redis, or returns empty if it is not installed. */
  public static Optional<Rival> redis() throws IOException {
    boolean installed =
        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":"))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "redis-server")));
    if (!installed) {
      return Optional.empty();
    }
    RedisDialect dialect = new RedisDialect(BYTES);
    ServerProcess server = ServerProcess.redis();
    dialect.store(server.port());
    return Optional.of(
        new Rival(
            "redis", server, port -> new PipelinedCallers(port, dialect, CONNECTIONS, DEPTH)));
  }

  private static Callers frames(int port, int channels) {
    return new PipelinedCallers(port, new FrameDialect(channels), CONNECTIONS, DEPTH);
  }

  /** The name in the report. */
  public String name() {
    return name;
  }

  /**
   * Applies load for one window. Blocks.
   *
   * @throws NoFigureException if the server does not answer with the requested bytes
   */
  public Figure measure(Duration window, Ticker ticker) {
    try (Callers callers = asking.callers(server.port())) {
      awaitFirst(callers, ticker);
      LockSupport.parkNanos(window.toNanos() / 4);
      long begun = ticker.nanos();
      long cpu = server.cpuNanos();
      long answers = callers.answers();
      LockSupport.parkNanos(window.toNanos());
      long more = callers.answers() - answers;
      long took = ticker.nanos() - begun;
      double used = server.cpuNanos() - cpu;
      boolean whole =
          !(callers instanceof PipelinedCallers some)
              || some.leastBytes() > BYTES - 2 * FRAME_BYTES;
      if (more == 0 || !whole) {
        throw new NoFigureException(name + " did not answer with what was asked for");
      }
      return new Figure(more * 1e9 / took, used / 1e3 / more);
    }
  }

  private static void awaitFirst(Callers callers, Ticker ticker) {
    long begun = ticker.nanos();
    while (callers.answers() == 0 && ticker.nanos() - begun < PATIENCE.toNanos()) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
