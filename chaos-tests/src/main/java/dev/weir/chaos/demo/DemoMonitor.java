package dev.weir.chaos.demo;

import dev.weir.chaos.cluster.BreakerMonitor;
import dev.weir.chaos.cluster.BreakerMonitor.Transition;
import dev.weir.chaos.demo.EventLog.Event;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a demo each second on its own thread. Logs breaker transitions, and changes in which region
 * serves which clients.
 */
final class DemoMonitor implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(DemoMonitor.class);

  private final Demo demo;
  private final InstantSource clock;
  private final long begunMicros;
  private final BreakerMonitor breakers;
  private final Set<Transition> logged = new HashSet<>();
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("demo-observer").factory());

  /** Starts polling. */
  DemoMonitor(Demo demo, InstantSource clock) {
    this.demo = demo;
    this.clock = clock;
    this.begunMicros = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
    this.breakers =
        new BreakerMonitor(
            demo.regions().stream().flatMap(region -> region.nodes().stream()).toList());
    var _ = scheduler.scheduleAtFixedRate(this::poll, 1, 1, TimeUnit.SECONDS);
  }

  /** Catches exceptions, because one would cancel the schedule. */
  private void poll() {
    try {
      Map<String, String> changes = demo.nextSecond();
      changes.forEach((who, what) -> demo.events().append(new Event(clock.instant(), who, what)));
      for (Transition transition : breakers.since(begunMicros)) {
        if (logged.add(transition)) {
          demo.events().append(event(transition));
        }
      }
    } catch (RuntimeException e) {
      log.error("polling the demo failed", e);
    }
  }

  private static Event event(Transition transition) {
    return new Event(
        Instant.EPOCH.plus(transition.atMicros(), ChronoUnit.MICROS),
        transition.node(),
        "%s: %s".formatted(transition.region(), transition.what()));
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
    breakers.close();
  }
}
