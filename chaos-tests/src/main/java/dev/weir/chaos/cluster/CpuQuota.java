package dev.weir.chaos.cluster;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Limits a process's CPU time with a cgroup (v1 or v2). This lets a database be the bottleneck
 * beside a load generator on the same machine. The period is short, so that the process appears
 * slow rather than paused.
 */
public final class CpuQuota implements AutoCloseable {

  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final Path OLD_ROOT = ROOT.resolve("cpu");
  private static final long PERIOD_MICROS = Duration.ofMillis(10).toNanos() / 1_000;

  private final Path group;
  private final long pid;

  private CpuQuota(Path group, long pid) {
    this.group = group;
    this.pid = pid;
  }

  /**
   * Limits all threads of a process.
   *
   * @param share of one processor, above 0
   * @throws WeirException {@code UNAVAILABLE} without permission or without cgroups
   */
  static CpuQuota of(long pid, double share) {
    long quotaMicros = Math.max(1_000, (long) (share * PERIOD_MICROS));
    boolean old = Files.isDirectory(OLD_ROOT);
    CpuQuota quota = new CpuQuota((old ? OLD_ROOT : ROOT).resolve("weir-" + pid), pid);
    try {
      if (!old) {
        Files.writeString(ROOT.resolve("cgroup.subtree_control"), "+cpu");
      }
      Files.createDirectories(quota.group);
      if (old) {
        quota.write("cpu.cfs_period_us", PERIOD_MICROS);
        quota.write("cpu.cfs_quota_us", quotaMicros);
      } else {
        Files.writeString(
            quota.group.resolve("cpu.max"), "%d %d".formatted(quotaMicros, PERIOD_MICROS));
      }
      quota.write("cgroup.procs", pid);
      return quota;
    } catch (IOException e) {
      quota.close();
      throw new WeirException(
          ErrorCode.UNAVAILABLE,
          "cannot set a CPU quota for process %d, which needs root: %s".formatted(pid, e),
          e);
    }
  }

  private void write(String file, long value) throws IOException {
    Files.writeString(group.resolve(file), Long.toString(value));
  }

  /** Removes the limit. */
  @Override
  public void close() {
    try {
      if (ProcessHandle.of(pid).isPresent()) {
        Files.writeString(group.resolveSibling("cgroup.procs"), Long.toString(pid));
      }
      Files.deleteIfExists(group);
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.UNAVAILABLE, "%s cannot be removed: %s".formatted(group, e), e);
    }
  }
}
