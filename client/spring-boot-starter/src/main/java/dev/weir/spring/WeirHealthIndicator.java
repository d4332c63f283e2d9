package dev.weir.spring;

import dev.weir.client.RegionState;
import dev.weir.client.WeirClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/** Up while any region is reachable, because the client fails over. Sends no request. */
final class WeirHealthIndicator implements HealthIndicator {

  private final WeirClient client;

  WeirHealthIndicator(WeirClient client) {
    this.client = client;
  }

  @Override
  public Health health() {
    List<RegionState> regions = client.regions();
    return Health.status(
            regions.stream().anyMatch(RegionState::reachable) ? Status.UP : Status.DOWN)
        .withDetail("regions", regions.stream().map(WeirHealthIndicator::details).toList())
        .build();
  }

  private static Map<String, Object> details(RegionState state) {
    Map<String, Object> details = new LinkedHashMap<>();
    state.region().ifPresent(region -> details.put("name", region.name()));
    details.put("home", state.home());
    details.put("reachable", state.reachable());
    details.put("sharePercent", state.share());
    return details;
  }
}
