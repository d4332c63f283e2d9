package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import dev.weir.messages.Call;
import dev.weir.node.overrides.RegionOverride;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Keeps an order, unless a later one of its region is there: its revision is its timestamp. */
final class InsertOrder {

  /** All orders lie in this partition. */
  static final int DEPLOYMENT = 0;

  /** An order that does not expire. */
  static final long NEVER = 0;

  static final String SERVE = "serve";
  static final String EVACUATE = "evacuate";
  static final String LOST = "lost";

  private final CqlExecutor database;
  private final PreparedStatement statement;

  InsertOrder(CqlExecutor database) {
    this.database = database;
    statement =
        database.prepare(
            "INSERT INTO region_orders (deployment, region, number, kind, steps, step_millis,"
                + " revision, set_at, expires_at, given_by)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?");
  }

  CompletionStage<?> execute(RegionOverride override, Call call) {
    RegionOverride.Evacuate none = new RegionOverride.Evacuate(List.of(1), Duration.ZERO);
    RegionOverride.Evacuate steps =
        override.action() instanceof RegionOverride.Evacuate some ? some : none;
    return database.write(
        statement
            .bind()
            .setInt(0, DEPLOYMENT)
            .setString(1, override.region().name())
            .setInt(2, override.number())
            .setString(3, kind(override.action()))
            .setList(4, steps.steps(), Integer.class)
            .setLong(5, steps.each().toMillis())
            .setLong(6, override.revision())
            .setLong(7, override.setAt().toEpochMilli())
            .setLong(8, override.expiresAt().map(Instant::toEpochMilli).orElse(NEVER))
            .setString(9, override.by())
            .setLong(10, override.revision()),
        call);
  }

  private static String kind(RegionOverride.Action action) {
    return switch (action) {
      case RegionOverride.Serve _ -> SERVE;
      case RegionOverride.Evacuate _ -> EVACUATE;
      case RegionOverride.Lost _ -> LOST;
    };
  }
}
