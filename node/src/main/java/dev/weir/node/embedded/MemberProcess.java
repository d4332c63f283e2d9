package dev.weir.node.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parent's handle on a member's process, from launch to exit; a restart creates a new one. It
 * holds the child's standard input open, and speaks the protocol of {@link
 * dev.weir.node.embedded.child.DatabaseMain}.
 */
final class MemberProcess {
  private static final Logger LOG = LoggerFactory.getLogger(MemberProcess.class);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);
  private static final int LOG_TAIL_LINES = 20;

  private final CassandraMember member;
  private final MemberDirectory directory;
  private final Process process;
  private final Writer childInput;
  private final CompletableFuture<String> started = new CompletableFuture<>();
  private final ConcurrentMap<String, CompletableFuture<String>> pendingViews =
      new ConcurrentHashMap<>();

  private MemberProcess(CassandraMember member, MemberDirectory directory, Process process) {
    this.member = member;
    this.directory = directory;
    this.process = process;
    this.childInput = process.outputWriter(UTF_8);
  }

  /** Starts the process without waiting. The directory must be configured. */
  static MemberProcess launch(
      CassandraMember member, MemberDirectory directory, List<String> command) {
    var builder =
        new ProcessBuilder(SigintShield.of(member.inside(command)))
            .directory(directory.root().toFile());
    builder.redirectError(Redirect.to(directory.errors().toFile()));
    try {
      var launched = new MemberProcess(member, directory, builder.start());
      launched.listen();
      return launched;
    } catch (IOException e) {
      throw new DatabaseException(
          Reason.SYSTEM_REFUSED, "cannot start member '%s'".formatted(member.name()), e);
    }
  }

  private void listen() {
    var _ = process.onExit().thenAccept(_ -> failWaiters());
    Thread.ofPlatform().daemon().name("database-" + member.name()).start(this::readReports);
  }

  /** Completes with the member's identity (address and generation) when it serves CQL. */
  CompletableFuture<String> started() {
    return started;
  }

  /** Completes when this member sees all given members alive and can list them to drivers. */
  CompletableFuture<String> sees(String identities) {
    var pendingView = pendingViews.computeIfAbsent(identities, _ -> new CompletableFuture<>());
    try {
      childInput.write("await " + identities + "\n");
      childInput.flush();
    } catch (IOException e) {
      LOG.debug("cannot write to member {}: {}", member.name(), e.toString());
    }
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
    return process.exitValue();
  }

  /** Sends SIGTERM, on which Cassandra flushes and exits. Does not wait. */
  void requestStop() {
    // Process.destroy would also close the pipes, which the child treats as its parent's death.
    process.toHandle().destroy();
  }

  /** Waits for the exit, and kills the process after the limit. */
  void awaitExit(Duration limit) {
    if (!exited(limit)) {
      LOG.warn("member {} did not stop within {} s: killed", member.name(), limit.toSeconds());
      kill();
    }
  }

  /** Sends SIGKILL and waits uninterruptibly for the exit. */
  void kill() {
    process.destroyForcibly();
    try {
      process.onExit().orTimeout(KILL_LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      LOG.error(
          "process {} of member {} is still running after SIGKILL", process.pid(), member.name());
    }
  }

  private boolean exited(Duration limit) {
    try {
      return process.waitFor(limit);
    } catch (InterruptedException e) {
      throw TimedFutures.interrupted("member '" + member.name() + "' has exited", e);
    }
  }

  private void readReports() {
    try (BufferedReader reports = process.inputReader(UTF_8)) {
      for (String report = reports.readLine(); report != null; report = reports.readLine()) {
        onReport(report);
      }
    } catch (IOException e) {
      LOG.debug("cannot read from member {}: {}", member.name(), e.toString());
    }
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
                    process.exitValue(),
                    directory.log(),
                    directory.logTail(LOG_TAIL_LINES)));
    started.completeExceptionally(dead);
    pendingViews.values().forEach(pendingView -> pendingView.completeExceptionally(dead));
    pendingViews.clear();
  }
}
