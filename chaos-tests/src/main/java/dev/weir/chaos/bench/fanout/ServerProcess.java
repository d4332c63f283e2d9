package dev.weir.chaos.bench.fanout;

import dev.weir.chaos.bench.load.CpuTime;
import dev.weir.chaos.bench.load.JitActivity;
import dev.weir.chaos.cluster.JavaCommand;
import dev.weir.node.embedded.SigintShield;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A server process whose CPU time is measured. */
final class ServerProcess implements AutoCloseable {

  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);
  private static final int TRIES = 100;
  private static final long PAUSE_NANOS = 50_000_000;

  private final Process process;
  private final int port;

  private ServerProcess(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a main class of this package with a 512 MB heap and the optimising compiler. Blocks. */
  static ServerProcess java(Class<?> main, int bytes) throws IOException {
    Process process =
        start(
            JavaCommand.of(
                List.of("-Xms512m", "-Xmx512m"), main.getName(), List.of(Integer.toString(bytes))));
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      int port = ServerBootstraps.portIn(line);
      if (port > 0) {
        return new ServerProcess(process, port);
      }
    }
    throw new IOException(main.getSimpleName() + " exited before it was ready");
  }

  /** Starts Redis without persistence. Blocks. */
  static ServerProcess redis() throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Process process =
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
    process.destroyForcibly();
    throw new IOException("Redis did not open its port");
  }

  private static Process start(List<String> command) throws IOException {
    return new ProcessBuilder(SigintShield.of(command))
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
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
    try {
      process.getOutputStream().close();
      if (process.waitFor(Duration.ofSeconds(1)) || process.toHandle().destroy()) {
        process.waitFor(STOP_LIMIT);
      }
    } catch (IOException e) {
      // The process has already ended.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
  }
}
