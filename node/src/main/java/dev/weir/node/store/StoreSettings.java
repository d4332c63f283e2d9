package dev.weir.node.store;

import dev.weir.messages.Durability;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code database.*} settings of a node.
 *
 * @param clockDrift {@code limits.clock-drift}: the allowed clock skew among nodes and clients, 1 s
 *     to 1 h; must exceed {@code database.request-timeout}. Writes dated further ahead are
 *     rejected, and bucket cleanup spares index entries younger than this
 * @param scrubAfter {@code database.scrub-after}: how long this node must have seen an orphan edit
 *     before removing it, 1 min to 365 days. Must exceed the time by which an imported message can
 *     trail its edit
 * @param durability {@code database.durability}: the default for writes
 */
public record StoreSettings(
    StoreConnection connection,
    ReadLimits reads,
    WriteLimits writes,
    Duration clockDrift,
    Duration scrubAfter,
    Durability durability) {

  public static final Duration DEFAULT_CLOCK_DRIFT = Duration.ofSeconds(60);

  public static final Duration DEFAULT_SCRUB_AFTER = Duration.ofDays(1);

  public StoreSettings {
    var problems = new ArrayList<String>();
    within(problems, "limits.clock-drift", clockDrift, Duration.ofSeconds(1), Duration.ofHours(1));
    within(
        problems, "database.scrub-after", scrubAfter, Duration.ofMinutes(1), Duration.ofDays(365));
    if (clockDrift.compareTo(connection.requestTimeout()) <= 0) {
      problems.add(
          "limits.clock-drift %s must be longer than database.request-timeout %s"
              .formatted(clockDrift, connection.requestTimeout()));
    }
    refuse(problems);
  }

  public static StoreSettings of(StoreConnection connection) {
    return new StoreSettings(
        connection,
        ReadLimits.DEFAULT,
        WriteLimits.DEFAULT,
        DEFAULT_CLOCK_DRIFT,
        DEFAULT_SCRUB_AFTER,
        Durability.REGION);
  }

  public StoreSettings with(ReadLimits other) {
    return new StoreSettings(connection, other, writes, clockDrift, scrubAfter, durability);
  }

  public StoreSettings with(WriteLimits other) {
    return new StoreSettings(connection, reads, other, clockDrift, scrubAfter, durability);
  }

  public StoreSettings with(Durability other) {
    return new StoreSettings(connection, reads, writes, clockDrift, scrubAfter, other);
  }

  static void within(List<String> problems, String key, long value, long least, long most) {
    if (value < least || value > most) {
      problems.add("%s %d must be %d to %d".formatted(key, value, least, most));
    }
  }

  static void within(
      List<String> problems, String key, Duration value, Duration least, Duration most) {
    if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
      problems.add("%s %s must be %s to %s".formatted(key, value, least, most));
    }
  }

  static void refuse(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new WeirException(ErrorCode.CONFIG_INVALID, String.join("; ", problems));
    }
  }
}
