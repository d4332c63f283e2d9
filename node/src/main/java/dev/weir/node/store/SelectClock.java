package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Call;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Reads the clock of whichever database node answers. */
final class SelectClock {

  private final CqlExecutor database;
  private final PreparedStatement statement;

  SelectClock(CqlExecutor database) {
    this.database = database;
    statement = database.prepare("SELECT toTimestamp(now()) FROM system.local");
  }

  CompletionStage<Instant> execute(Call call) {
    return database
        .read(statement.bind(), call)
        .thenApply(rows -> {
          Row row = Objects.requireNonNull(rows.one());
          return Objects.requireNonNull(row.getInstant(0));
        });
  }
}
