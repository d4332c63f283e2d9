package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.InvalidMeasurementException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The CPU time of each thread of a process, as the scheduler counts it. Linux only. */
record ThreadTimes(Map<String, Time> byThreadId) {

  /** One thread's time. Its pool is its name without the numbers at the end. */
  record Time(String pool, long nanos) {}

  static ThreadTimes read(long pid) {
    Map<String, Time> times = new HashMap<>();
    Path threads = Path.of("/proc", Long.toString(pid), "task");
    try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
      all.forEach(thread -> add(thread, times));
    } catch (IOException e) {
      throw new InvalidMeasurementException(threads + " is unreadable: " + e);
    }
    return new ThreadTimes(times);
  }

  private static void add(Path thread, Map<String, Time> times) {
    try {
      String pool = Files.readString(thread.resolve("comm")).replaceAll("[-#\\d\\s]+$", "");
      long nanos = Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
      times.put(thread.getFileName().toString(), new Time(pool, nanos));
    } catch (IOException _) {
      // The thread has ended.
    }
  }

  /** Returns each pool's nanoseconds since an earlier reading, without threads that have ended. */
  Map<String, Long> poolsSince(ThreadTimes before) {
    Map<String, Long> pools = new TreeMap<>();
    byThreadId.forEach((id, now) -> {
      long earlier = before.byThreadId.getOrDefault(id, new Time(now.pool(), 0)).nanos();
      pools.merge(now.pool(), now.nanos() - earlier, Long::sum);
    });
    return pools;
  }
}
