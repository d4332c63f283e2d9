package dev.weir.node;

import dev.weir.node.requests.RequestObservers;
import dev.weir.node.requests.SlowRequests;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Starts and stops the parts that describe single requests: the slow-request log. */
final class RequestDiagnostics implements AutoCloseable {

  private final SlowRequests slow;
  private final ScheduledExecutorService timer = NodePlatform.daemonThread("weir-slow-requests");

  RequestDiagnostics(NodeConfig config, RequestObservers observers, InstantSource wall) {
    this.slow = new SlowRequests(config.slowRequest(), wall);
    observers.add(slow);
    long interval = SlowRequests.INTERVAL.toMillis();
    var _ = timer.scheduleWithFixedDelay(slow::tick, interval, interval, TimeUnit.MILLISECONDS);
  }

  SlowRequests slow() {
    return slow;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    slow.tick();
  }
}
