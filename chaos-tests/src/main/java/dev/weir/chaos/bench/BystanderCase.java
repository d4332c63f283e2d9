package dev.weir.chaos.bench;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/**
 * The loads of {@link BystanderScenario}, as {@code --case} names them. A <i>crowd</i> of callers
 * makes one partition hot, while one caller, the <i>bystander</i>, reads others. Reads come first,
 * because writes leave compactions behind.
 */
enum BystanderCase {

  /** A scan of the whole table by token ranges, without a bystander. */
  SCAN,
  /** All callers read the same page. */
  PAGE,
  /** Each caller reads at its own cursor. */
  CURSORS,
  /** The bystander without a crowd. Cold processes would inflate this baseline. */
  REST,
  /** Each caller reads at its own cursor, above 20,000 tombstones. */
  TOMBSTONES,
  /** All callers insert into one partition. */
  WRITERS,
  /** Each caller rewrites 50 rows at once, so that the database is the bottleneck. */
  REWRITES,
  /** All callers edit one row with lightweight transactions (LWT). */
  CONDITIONS,
  /** Inserts into one partition, without a bystander. */
  BULK,
  /** The writes of {@link #REWRITES}, without a bystander. */
  BULK_REWRITES;

  private static final int FEW_CALLERS = 32;

  /** The compared routes to the database. The endpoint is a Weir node's CQL port. */
  enum Side {
    /** CQL without Weir. */
    DIRECT,
    /** CQL without Weir, from a crowd that limits itself. It shows what any limit costs. */
    FEW,

    /** CQL through the endpoint; the bystander has its own connection. */
    ENDPOINT,
    /** CQL through the endpoint; the bystander uses the crowd's connections. */
    SHARED,
    /** The Java client on Weir's own tables. */
    CLIENT,
    /**
     * An endpoint with {@code cql.protect: off}, which shows the cost of the extra network hop
     * alone.
     */
    OFF,
    /**
     * Like {@link #SHARED}, to a server that answers the crowd from a buffer and relays the rest.
     */
    ECHO,

    // The database has half of the CPUs to itself. The node and the load share the other half.
    DIRECT_APART,
    ENDPOINT_APART,
    SHARED_APART,
    CLIENT_APART;

    /** The side with the same route, on which all processes use all CPUs. */
    Side together() {
      return switch (this) {
        case DIRECT_APART -> DIRECT;
        case ENDPOINT_APART -> ENDPOINT;
        case SHARED_APART -> SHARED;
        case CLIENT_APART -> CLIENT;
        case DIRECT, FEW, ENDPOINT, SHARED, CLIENT, OFF, ECHO -> this;
      };
    }

    boolean isApart() {
      return together() != this;
    }

    boolean isProtected() {
      return List.of(ENDPOINT, SHARED, CLIENT).contains(together());
    }

    /** The side without Weir on the same CPUs. */
    Side direct() {
      return isApart() ? DIRECT_APART : DIRECT;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  List<Side> sides() {
    return switch (this) {
      case REST -> List.of(Side.DIRECT, Side.ENDPOINT, Side.CLIENT);
      case PAGE -> List.of(Side.DIRECT, Side.ENDPOINT, Side.SHARED, Side.CLIENT, Side.ECHO);
      case TOMBSTONES, REWRITES -> List.of(Side.DIRECT, Side.ENDPOINT, Side.SHARED, Side.CLIENT);
      case CURSORS, WRITERS -> List.copyOf(EnumSet.complementOf(EnumSet.of(Side.ECHO)));
      case CONDITIONS -> List.of(Side.DIRECT, Side.ENDPOINT, Side.SHARED);
      case BULK_REWRITES -> List.of(Side.DIRECT, Side.ENDPOINT);
      case SCAN, BULK ->
          List.of(Side.DIRECT, Side.ENDPOINT, Side.OFF, Side.DIRECT_APART, Side.ENDPOINT_APART);
    };
  }

  int callers(Side side) {
    return side == Side.FEW ? FEW_CALLERS : callers();
  }

  /**
   * Returns the number of callers in the warm-up. An expensive statement gets few, because many
   * would leave a long backlog.
   */
  int warmingCallers(Side side) {
    return this == TOMBSTONES || this == CONDITIONS ? FEW_CALLERS : callers(side);
  }

  int callers() {
    return switch (this) {
      case REST -> 0;
      case SCAN -> 16;
      case BULK, BULK_REWRITES -> 128;
      case PAGE, CURSORS, TOMBSTONES, WRITERS, REWRITES, CONDITIONS -> 1_000;
    };
  }

  /** Whether the load runs without a bystander. */
  boolean isAlone() {
    return this == SCAN || this == BULK || this == BULK_REWRITES;
  }

  boolean hasThroughputTarget() {
    return isAlone() || this == CURSORS || this == WRITERS || this == REWRITES;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
