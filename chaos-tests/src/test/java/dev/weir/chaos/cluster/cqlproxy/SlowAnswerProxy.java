package dev.weir.chaos.cluster.cqlproxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A proxy in front of a database node that delays every answer, as a slow link does. Like ScyllaDB,
 * it rejects protocol versions above 4.
 */
public final class SlowAnswerProxy implements AutoCloseable {

  private final ScheduledExecutorService later =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("slow-answers").factory());
  private final CqlProxy proxy;
  private volatile Duration delay = Duration.ZERO;

  /** Starts the proxy without a delay. */
  public SlowAnswerProxy(InetSocketAddress listen, InetSocketAddress database) {
    proxy = CqlProxy.start(listen, database, Filter::new);
  }

  /** Sets the delay, also on open connections. */
  public void delay(Duration time) {
    delay = time;
  }

  private final class Filter implements CqlFilter {

    @Override
    public void onRequest(CqlFrame request, ProxiedCqlConnection line) throws IOException {
      if (request.version() > 4) {
        line.answer(request.answeredBy(CqlFrame.ERROR, ScyllaError.version(request.version())));
      } else {
        line.sendToDatabase(request);
      }
    }

    @Override
    public void onResponse(CqlFrame answer, ProxiedCqlConnection line) {
      var _ =
          later.schedule(
              () -> {
                line.answer(answer);
                return null;
              },
              delay.toNanos(),
              TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void close() {
    proxy.close();
    later.shutdownNow();
  }
}
