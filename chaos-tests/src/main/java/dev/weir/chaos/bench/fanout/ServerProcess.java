package dev.weir.chaos.bench.fanout;

import dev.weir.chaos.bench.load.CpuTime;
import dev.weir.chaos.bench.load.JitActivity;
import dev.weir.chaos.cluster.JavaCommand;
import dev.weir.node.embedded.ChildProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A server process whose CPU time is measured. */
final class ServerProcess implements AutoCloseable {

  private static final Duration START_LIMIT = Duration.ofMinutes(1);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);
  private static final int TRIES = 100;
  private static final long PAUSE_NANOS = 50_000_000;

  private final ChildProcess process;
  private final int port;

  private ServerProcess(ChildProcess process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a main class of this package with a 512 MB heap and the optimising compiler. Blocks. */
  static ServerProcess java(Class<?> main, int bytes) throws IOException {
    ChildProcess process =
        start(
            JavaCommand.of(
                List.of("-Xms512m", "-Xmx512m"), main.getName(), List.of(Integer.toString(bytes))));
    try {
      return new ServerProcess(process, ServerBootstraps.portIn(process.awaitLine(START_LIMIT)));
    } catch (IOException e) {
      process.kill();
      throw new IOException(main.getSimpleName() + " did not become ready: " + e.getMessage(), e);
    }
  }

  /** Starts Redis without persistence. Blocks. */
  static ServerProcess redis() throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    ChildProcess process =
        start(
            List.of(
                "redis-server",
                "--port",
                Integer.toString(port),
                "--bind",
                "127.0.0.1",
                "--save",
                "",
                "--appendonly",
                "no"));
    for (int i = 0; i < TRIES; i++) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        return new ServerProcess(process, socket.getPort());
      } catch (IOException e) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    process.kill();
    throw new IOException("Redis did not open its port");
  }

  private static ChildProcess start(List<String> command) throws IOException {
    return ChildProcess.start(
        "the measured server",
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD),
        line -> ServerBootstraps.portIn(line) > 0,
        _ -> {});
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
      // Redis ignores its input.
      process.handle().destroy();
    }
    process.awaitExitOrKill(STOP_LIMIT);
  }
}
