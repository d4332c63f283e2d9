package dev.weir.node.embedded;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Weir's handle on the child process of one embedded Cassandra node (member), from launch to exit;
 * a restart creates a new one. It holds the child's standard input open, and speaks the protocol of
 * {@link dev.weir.node.embedded.child.DatabaseMain}.
 */
final class MemberProcess {
  private static final Logger LOG = LoggerFactory.getLogger(MemberProcess.class);
  private static final int LOG_TAIL_LINES = 20;
  private static final int SIGKILL_STATUS = 128 + 9;
  private static final int SIGTERM_STATUS = 128 + 15;

  private final CassandraMember member;
  private final MemberDirectory directory;
  private final ChildProcess process;
  private final CompletableFuture<String> started = new CompletableFuture<>();
  private final ConcurrentMap<String, CompletableFuture<String>> pendingViews =
      new ConcurrentHashMap<>();

  /** The JVM reports a crash or a full heap on its standard output. */
  private volatile Optional<String> jvmReport = Optional.empty();

  private MemberProcess(CassandraMember member, MemberDirectory directory, ProcessBuilder builder)
      throws IOException {
    this.member = member;
    this.directory = directory;
    this.process =
        ChildProcess.start("member " + member.name(), builder, _ -> false, this::onReport);
  }

  /** Starts the process without waiting. The directory must be configured. */
  static MemberProcess launch(
      CassandraMember member, MemberDirectory directory, List<String> command) {
    var builder = new ProcessBuilder(member.inside(command)).directory(directory.root().toFile());
    builder.redirectError(Redirect.to(directory.errors().toFile()));
    try {
      var launched = new MemberProcess(member, directory, builder);
      var _ = launched.process.onExit().thenAccept(_ -> launched.failWaiters());
      return launched;
    } catch (IOException e) {
      throw new DatabaseException(
          Reason.SYSTEM_REFUSED, "cannot start member '%s'".formatted(member.name()), e);
    }
  }

  /** Completes with the member's identity (address and generation) when it serves CQL. */
  CompletableFuture<String> started() {
    return started;
  }

  /** Completes when this member sees all given members alive and can list them to drivers. */
  CompletableFuture<String> sees(String identities) {
    var pendingView = pendingViews.computeIfAbsent(identities, _ -> new CompletableFuture<>());
    process.writeLine("await " + identities);
    if (!process.isAlive()) {
      failWaiters();
    }
    return pendingView;
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Valid only after the process has exited. */
  int exitStatus() {
    return process.exitStatus();
  }

  /** Describes the exit's status and likely cause. Valid only after the process has exited. */
  String describeExit() {
    String cause =
        switch (exitStatus()) {
          case SIGKILL_STATUS -> "SIGKILL, perhaps because the machine ran out of memory";
          case SIGTERM_STATUS -> "SIGTERM";
          default ->
              jvmReport
                  .or(() -> directory.lastError().map(line -> "last error: " + line))
                  .orElse("no error was logged");
        };
    return "status %d (%s); its log is %s".formatted(exitStatus(), cause, directory.log());
  }

  /** Sends SIGTERM, on which Cassandra flushes and exits. Does not wait. */
  void requestStop() {
    // The input stays open, because the child treats its end as its parent's death.
    process.handle().destroy();
  }

  /** Waits for the exit, and kills the process after the limit. */
  void awaitExit(Duration limit) {
    if (process.exitsWithin(limit)) {
      return;
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new DatabaseException(
          Reason.INTERRUPTED,
          "interrupted while waiting until member '%s' has exited".formatted(member.name()));
    }
    LOG.warn("member {} did not stop within {} s: killed", member.name(), limit.toSeconds());
    kill();
  }

  /** Sends SIGKILL and waits uninterruptibly for the exit. */
  void kill() {
    process.kill();
  }

  private void onReport(String report) {
    if (report.startsWith("started ")) {
      started.complete(report.substring("started ".length()));
      return;
    }
    var pendingView =
        report.startsWith("seen ") ? pendingViews.remove(report.substring("seen ".length())) : null;
    if (pendingView == null) {
      LOG.debug("member {} printed: {}", member.name(), report);
      if (report.contains("OutOfMemoryError") || report.contains("fatal error")) {
        jvmReport = Optional.of(report);
      }
    } else {
      pendingView.complete(report);
    }
  }

  private void failWaiters() {
    if (started.isDone() && pendingViews.isEmpty()) {
      return;
    }
    var dead =
        new DatabaseException(
            Reason.DIED_AT_START,
            "member '%s' exited with status %d before it was ready. Last lines of %s:%n%s"
                .formatted(
                    member.name(),
                    process.exitStatus(),
                    directory.log(),
                    directory.logTail(LOG_TAIL_LINES)));
    started.completeExceptionally(dead);
    pendingViews.values().forEach(pendingView -> pendingView.completeExceptionally(dead));
    pendingViews.clear();
  }
}
