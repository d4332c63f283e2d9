package dev.weir.chaos.bench.load;

import java.time.Duration;

/**
 * CPU time of the three processes of a benchmark, with a resolution of 10 ms. The client is this
 * process.
 */
public record CpuTime(long clientNanos, long nodeNanos, long databaseNanos) {

  /**
   * Reads the CPU time of the three processes.
   *
   * @param node the node's process id
   * @param database the database's process id
   */
  public record Meter(long node, long database) {

    /** Returns the CPU time since each process started. */
    public CpuTime read() {
      return new CpuTime(nanos(ProcessHandle.current().pid()), nanos(node), nanos(database));
    }

    /** Returns the part spent on JIT compilation. */
    long compilerNanos() {
      return JitActivity.nanos(ProcessHandle.current().pid())
          + JitActivity.nanos(node)
          + JitActivity.nanos(database);
    }
  }

  /** Returns one process's CPU time; 0 if it has ended. */
  public static long nanos(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(handle -> handle.info().totalCpuDuration())
        .map(Duration::toNanos)
        .orElse(0L);
  }

  public long total() {
    return clientNanos + nodeNanos + databaseNanos;
  }

  CpuTime since(CpuTime before) {
    return new CpuTime(
        clientNanos - before.clientNanos,
        nodeNanos - before.nodeNanos,
        databaseNanos - before.databaseNanos);
  }
}
