package dev.weir.spring;

import dev.weir.client.RegionState;
import dev.weir.client.WeirClient;
import dev.weir.messages.ErrorCode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The meters of one client: its requests, and its view of each region. */
final class WeirClientMetrics implements MeterBinder {

  private final WeirClient client;

  WeirClientMetrics(WeirClient client) {
    this.client = client;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    // The cache saves building a meter id for each request on the event loop.
    Map<Series, Timer> timers = new ConcurrentHashMap<>();
    client.addListener((operation, elapsed, error) ->
        timers
            .computeIfAbsent(new Series(operation, error), series -> series.register(registry))
            .record(elapsed));
    Gauge.builder("weir.client.requests.in.flight", client, WeirClient::inFlight)
        .description("Requests that are sent or queued")
        .register(registry);
    FunctionCounter.builder("weir.client.reads.shared", client, WeirClient::sharedReads)
        .description("Reads that were coalesced into another read's request")
        .register(registry);
    for (int index = 0; index < client.regions().size(); index++) {
      bindRegion(registry, index);
    }
  }

  private void bindRegion(MeterRegistry registry, int index) {
    RegionState state = client.regions().get(index);
    // A tag is fixed, and the local region's name is unknown until a node answers.
    String region = state.home() ? "home" : state.region().orElseThrow().name();
    Gauge.builder(
            "weir.client.region.reachable", client, c -> c.regions().get(index).reachable() ? 1 : 0)
        .description("1 while a connection to the region is healthy")
        .tag("region", region)
        .register(registry);
    Gauge.builder("weir.client.region.share", client, c -> c.regions().get(index).share() / 100.0)
        .description("The fraction of channels that the client sends to the region")
        .tag("region", region)
        .register(registry);
  }

  private record Series(String operation, Optional<ErrorCode> error) {
    Timer register(MeterRegistry registry) {
      return Timer.builder("weir.client.requests")
          .description("The time until a request completes, including retries")
          .tag("operation", operation)
          .tag("outcome", error.map(code -> code.name().toLowerCase(Locale.ROOT)).orElse("ok"))
          .register(registry);
    }
  }
}
