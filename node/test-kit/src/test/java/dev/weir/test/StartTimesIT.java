package dev.weir.test;

import dev.weir.test.cassandra.CassandraServer;
import dev.weir.test.launcher.ServerExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints the start times of docs/testing.md. Run each method in a JVM of its own. */
@Tag("releases")
@Tag("full")
final class StartTimesIT {
  private static final int STARTS = 8;

  @Test
  void inMemory() {
    measure(() -> WeirServer.regions("eu", "us"));
  }

  @Test
  void onCassandra() {
    measure(() -> WeirServer.regions("eu", "us").withCassandra());
  }

  @Test
  void cassandraAlone() {
    measure(CassandraServer::create);
  }

  private static void measure(Supplier<ServerExtension> servers) {
    List<Long> starts = new ArrayList<>();
    List<Long> closes = new ArrayList<>();
    for (int i = 0; i < STARTS; i++) {
      ServerExtension server = servers.get();
      starts.add(millis(server::start));
      closes.add(millis(server::close));
    }
    System.out.println("start, ms: " + starts + "; close, ms: " + closes);
  }

  private static long millis(Runnable action) {
    long begin = System.nanoTime();
    action.run();
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
  }
}
