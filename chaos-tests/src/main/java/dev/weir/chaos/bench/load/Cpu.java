package dev.weir.chaos.bench.load;

import java.time.Duration;

/**
 * CPU time of the three processes of a benchmark, with a resolution of 10 ms. The client is this
 * process.
 */
public record Cpu(long clientNanos, long nodeNanos, long databaseNanos) {

  /**
   * Reads the CPU time of the three processes.
   *
   * @param node the node's process id
   * @param database the database's process id
   */
  public record Meter(long node, long database) {

    /** Returns the CPU time since each process started. */
    public Cpu read() {
      return new Cpu(nanos(ProcessHandle.current().pid()), nanos(node), nanos(database));
    }

    /** Returns the part spent on JIT compilation. */
    long compilerNanos() {
      return Compilers.nanos(ProcessHandle.current().pid())
          + Compilers.nanos(node)
          + Compilers.nanos(database);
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

  Cpu since(Cpu before) {
    return new Cpu(
        clientNanos - before.clientNanos,
        nodeNanos - before.nodeNanos,
        databaseNanos - before.databaseNanos);
  }
}
