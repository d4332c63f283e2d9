package dev.weir.node;

import dev.weir.node.requests.RequestObservers;
import dev.weir.node.requests.SlowRequests;
import dev.weir.node.server.NodeIdentity;
import dev.weir.node.tracing.Tracing;
import dev.weir.node.tracing.TracingMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Starts and stops the parts that describe single requests: the slow-request log and tracing. */
final class RequestDiagnostics implements AutoCloseable {

  private final SlowRequests slow;
  private final Optional<Tracing> tracing;
  private final ScheduledExecutorService timer = NodePlatform.daemonThread("weir-slow-requests");

  RequestDiagnostics(
      NodeConfig config, RequestObservers observers, InstantSource wall, MeterRegistry registry) {
    this.slow = new SlowRequests(config.slowRequest(), wall);
    observers.add(slow);
    long interval = SlowRequests.INTERVAL.toMillis();
    var _ = timer.scheduleWithFixedDelay(slow::tick, interval, interval, TimeUnit.MILLISECONDS);
    TracingMetrics metrics = new TracingMetrics(registry);
    NodeIdentity self = config.identity();
    this.tracing =
        config
            .tracing()
            .map(settings ->
                Tracing.start(settings, self.node(), self.region(), metrics, observers));
  }

  SlowRequests slow() {
    return slow;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    slow.tick();
    if (tracing.isPresent()) {
      // A method reference would load the library's classes on a node without tracing.
      tracing.get().close();
    }
  }
}
