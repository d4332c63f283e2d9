package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Call;
import dev.weir.node.overrides.OverrideSet;
import dev.weir.node.overrides.RegionOverride;
import dev.weir.topology.Region;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads every region's last order. */
final class SelectOrders {

  private static final Logger log = LoggerFactory.getLogger(SelectOrders.class);

  private final CqlExecutor database;
  private final PreparedStatement statement;

  SelectOrders(CqlExecutor database) {
    this.database = database;
    statement =
        database.prepare(
            "SELECT region, number, kind, steps, step_millis, revision, set_at, expires_at,"
                + " given_by FROM region_orders WHERE deployment = "
                + InsertOrder.DEPLOYMENT);
  }

  CompletionStage<OverrideSet> execute(Call call) {
    return database
        .rows(statement.bind(), call)
        .thenApply(found -> {
          List<RegionOverride> overrides = new ArrayList<>();
          for (Row row : found) {
            order(row).ifPresent(overrides::add);
          }
          return OverrideSet.of(overrides);
        });
  }

  /** An order, unless a newer version wrote what this one cannot read. */
  private static Optional<RegionOverride> order(Row row) {
    try {
      return what(row)
          .map(action ->
              new RegionOverride(
                  new Region(text(row, "region")),
                  row.getInt("number"),
                  action,
                  row.getLong("revision"),
                  Instant.ofEpochMilli(row.getLong("set_at")),
                  row.getLong("expires_at") == InsertOrder.NEVER
                      ? Optional.empty()
                      : Optional.of(Instant.ofEpochMilli(row.getLong("expires_at"))),
                  text(row, "given_by")));
    } catch (IllegalArgumentException e) {
      log.warn("an order in the database makes no sense: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private static Optional<RegionOverride.Action> what(Row row) {
    return switch (text(row, "kind")) {
      case InsertOrder.SERVE -> Optional.of(new RegionOverride.Serve());
      case InsertOrder.LOST -> Optional.of(new RegionOverride.Lost());
      case InsertOrder.EVACUATE -> {
        List<Integer> steps = row.getList("steps", Integer.class);
        yield Optional.of(
            new RegionOverride.Evacuate(
                steps == null ? List.of() : steps, Duration.ofMillis(row.getLong("step_millis"))));
      }
      default -> Optional.empty();
    };
  }

  private static String text(Row row, String column) {
    String value = row.getString(column);
    return value == null ? "" : value;
  }
}
