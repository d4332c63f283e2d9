package dev.weir.chaos.hostfaults;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Uses strace to fail a running process's disk I/O. Sockets keep working, but all system calls get
 * slower. The fault ends on {@link #close} or when this process exits.
 */
public final class FailingDisk implements AutoCloseable {

  /** The system calls to fail. */
  public enum SystemCalls {
    /** Positional file reads. */
    READS("pread64,preadv"),
    /** Positional file writes. */
    WRITES("pwrite64,pwritev"),
    /** Flushes to stable storage. */
    SYNCS("fsync,fdatasync,msync");

    private final String names;

    SystemCalls(String names) {
      this.names = names;
    }
  }

  /**
   * Stops strace when this process exits and its pipe closes. Kills the whole process group,
   * because strace starts with a child that waits to be killed.
   */
  private static final String SCRIPT =
      "setsid strace \"$@\" & read -r _; kill -- -$! 2>/dev/null || kill $!; wait";

  private static final String INJECTED = "(INJECTED)";
  private static final String ATTACHED = " attached";
  private static final int LIMIT_SECONDS = 10;

  private final Process process;
  private final CompletableFuture<String> firstLine = new CompletableFuture<>();
  private final AtomicLong failures = new AtomicLong();

  private FailingDisk(Process process) {
    this.process = process;
  }

  /**
   * Starts the fault and blocks until strace has attached.
   *
   * @param every fails every nth call of each thread; 1 fails all
   * @throws WeirException {@code UNAVAILABLE} without strace or the permission to trace
   */
  public static FailingDisk of(long pid, SystemCalls calls, int every) {
    List<String> command =
        List.of(
            "/bin/sh",
            "-c",
            SCRIPT,
            "failing-disk",
            "--follow-forks",
            "--string-limit=0",
            "--trace=" + calls.names,
            "--inject=%s:error=EIO:when=%d+%d".formatted(calls.names, every, every),
            "--attach=" + pid);
    try {
      FailingDisk disk =
          new FailingDisk(new ProcessBuilder(command).redirectErrorStream(true).start());
      Thread.ofPlatform().daemon().name("failing disk of " + pid).start(disk::read);
      disk.requireAttached(pid);
      return disk;
    } catch (IOException e) {
      throw unavailable(pid, e.toString());
    }
  }

  private void requireAttached(long pid) {
    String words =
        firstLine
            .completeOnTimeout("no output from strace", LIMIT_SECONDS, TimeUnit.SECONDS)
            .join();
    if (!words.contains(ATTACHED)) {
      close();
      throw unavailable(pid, words);
    }
  }

  private static WeirException unavailable(long pid, String reason) {
    return new WeirException(
        ErrorCode.UNAVAILABLE,
        "cannot inject disk errors into process %d: %s; this needs root and strace"
            .formatted(pid, reason));
  }

  private void read() {
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        firstLine.complete(line);
        if (line.endsWith(INJECTED)) {
          failures.incrementAndGet();
        }
      }
    } catch (IOException _) {
      // The stream was closed.
    }
    firstLine.complete("strace ended");
  }

  /** Returns the number of calls failed so far. */
  public long failures() {
    return failures.get();
  }

  /** Ends the fault and blocks until strace has exited. */
  @Override
  public void close() {
    try {
      process.getOutputStream().close();
    } catch (IOException _) {
      // The process has already exited.
    }
    process.onExit().join();
  }
}
