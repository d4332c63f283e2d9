package dev.weir.node.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Keeps two database processes from sharing a directory.
 *
 * <p>Cassandra, the child process, holds the lock until it exits. Weir, the parent, checks it
 * before a launch. Checking ports is not enough: an orphan, whose parent has died, frees them long
 * before its last flush. The lock file holds the process ids of the child and its parent.
 */
final class DirectoryLock {
  private DirectoryLock() {}

  /**
   * Throws {@link Reason#DIRECTORY_TAKEN} if another process uses the directory. Waits first if
   * that process is an orphan, because orphans exit by themselves.
   */
  static void requireFree(MemberDirectory directory, Duration timeout) {
    try {
      if (isHeld(directory.lock())) {
        Optional<Holder> holder = Holder.read(directory.lock());
        holder.filter(Holder::isOrphan).ifPresent(orphan -> orphan.awaitEnd(timeout));
        if (isHeld(directory.lock())) {
          throw taken(directory, holder);
        }
      }
    } catch (IOException e) {
      throw new DatabaseException(Reason.SYSTEM_REFUSED, "cannot read " + directory.lock(), e);
    }
  }

  private static boolean isHeld(Path file) throws IOException {
    if (!Files.exists(file)) {
      return false;
    }
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE);
        var lock = channel.tryLock()) {
      return lock == null;
    }
  }

  private static DatabaseException taken(MemberDirectory directory, Optional<Holder> holder) {
    String who =
        holder
            .map(h -> "process %d, started by process %d,".formatted(h.pid(), h.parent()))
            .orElse("another process");
    return new DatabaseException(
        Reason.DIRECTORY_TAKEN, "%s keeps its data in %s".formatted(who, directory.root()));
  }

  private record Holder(long pid, long parent) {
    static Optional<Holder> read(Path file) throws IOException {
      String[] pids = Files.readString(file, UTF_8).strip().split(" ", -1);
      return pids.length == 2
          ? Optional.of(new Holder(Long.parseLong(pids[0]), Long.parseLong(pids[1])))
          : Optional.empty();
    }

    boolean isOrphan() {
      Optional<Long> adopter =
          ProcessHandle.of(pid).flatMap(ProcessHandle::parent).map(ProcessHandle::pid);
      return !adopter.equals(Optional.of(parent));
    }

    void awaitEnd(Duration timeout) {
      try {
        var _ =
            ProcessHandle.of(pid)
                .map(ProcessHandle::onExit)
                .orElseThrow()
                .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        throw TimedFutures.interrupted("process " + pid + " has exited", e);
      } catch (ExecutionException | TimeoutException | NoSuchElementException e) {
        // The caller checks the lock again.
      }
    }
  }
}
