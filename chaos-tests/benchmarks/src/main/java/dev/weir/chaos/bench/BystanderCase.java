package dev.weir.chaos.bench;

import dev.weir.chaos.load.CrowdRound.Periods;
import java.time.Duration;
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
  /** The crowd of {@link #TOMBSTONES}. The bystander reads one partition, at its usual rate. */
  BUSY_NEIGHBOUR,
  /** The crowd of {@link #TOMBSTONES}. The bystander's partitions have Zipf popularity. */
  ZIPF_NEIGHBOURS,
  /** The crowd of {@link #CURSORS}, also through three proxies. */
  TIER,
  /** A job of filtering reads over many partitions, also through three proxies. */
  JOB_READS,
  /** The crowd of {@link #WRITERS}, also through three proxies. */
  TIER_WRITERS,
  /** A job of inserts into many partitions, also through three proxies. */
  JOB_WRITES,
  /** All callers insert into one partition. */
  WRITERS,
  /** All callers add to one counter. */
  COUNTER,
  /** The same with a literal increment, which Weir cannot sum up. */
  COUNTER_LITERAL,
  /** Each caller rewrites 50 rows at once, so that the database is the bottleneck. */
  REWRITES,
  /** All callers edit one row with lightweight transactions (LWT). */
  CONDITIONS,
  /** Inserts into one partition, without a bystander. */
  BULK,
  /** The writes of {@link #REWRITES}, without a bystander. */
  BULK_REWRITES;

  private static final int FEW_CALLERS = 32;
  private static final Duration ONSET = Duration.ofSeconds(3);

  /** The crowd's age at the start of its tenth second. */
  private static final Duration TENTH_SECOND = Duration.ofSeconds(9);

  /** The time in which a node learns the usual rate of the bystander's partitions. */
  private static final Duration NEIGHBOURS_LEAD = Duration.ofSeconds(3);

  /** The compared routes to the database. The endpoint is a Weir node's CQL port. */
  enum Side {
    /** CQL without Weir. */
    DIRECT,
    /** CQL without Weir, from a crowd that limits itself. It shows what any limit costs. */
    FEW,

    /** CQL through the endpoint; the bystander has its own connection. */
    ENDPOINT,
    /** CQL through three proxies of one cluster, which crowd and bystander use in turn. */
    TIER,
    /** CQL through the endpoint; the bystander uses the crowd's connections. */
    SHARED,
    /** The Java client on Weir's own tables. */
    CLIENT,
    /**
     * An endpoint with {@code cql.protect: off}, which shows the cost of the extra network hop
     * alone.
     */
    OFF,
    /** An endpoint with {@code cql.share-writes: false}, which sends each write on its own. */
    SINGLY,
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
        case DIRECT, FEW, ENDPOINT, TIER, SHARED, CLIENT, OFF, SINGLY, ECHO -> this;
      };
    }

    boolean isApart() {
      return together() != this;
    }

    boolean isProtected() {
      return List.of(ENDPOINT, TIER, SHARED, CLIENT).contains(together());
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
      case CURSORS ->
          List.copyOf(EnumSet.complementOf(EnumSet.of(Side.ECHO, Side.TIER, Side.SINGLY)));
      case WRITERS -> List.copyOf(EnumSet.complementOf(EnumSet.of(Side.ECHO, Side.TIER)));
      case COUNTER, COUNTER_LITERAL -> List.of(Side.DIRECT, Side.ENDPOINT, Side.SINGLY);
      case CONDITIONS -> List.of(Side.DIRECT, Side.ENDPOINT, Side.SHARED);
      case BUSY_NEIGHBOUR, ZIPF_NEIGHBOURS, BULK_REWRITES -> List.of(Side.DIRECT, Side.ENDPOINT);
      case TIER, TIER_WRITERS, JOB_READS, JOB_WRITES ->
          List.of(Side.DIRECT, Side.ENDPOINT, Side.TIER);
      case SCAN, BULK ->
          List.of(Side.DIRECT, Side.ENDPOINT, Side.OFF, Side.DIRECT_APART, Side.ENDPOINT_APART);
    };
  }

  /** Returns the sides of a run without {@code --side}. All sides would take too long. */
  List<Side> defaultSides() {
    return switch (this) {
      case CURSORS -> List.of(Side.DIRECT, Side.ENDPOINT, Side.CLIENT);
      case WRITERS, COUNTER -> List.of(Side.DIRECT, Side.ENDPOINT, Side.SINGLY);
      case TIER, TIER_WRITERS, JOB_READS, JOB_WRITES, BUSY_NEIGHBOUR, ZIPF_NEIGHBOURS -> sides();
      case SCAN,
          PAGE,
          REST,
          TOMBSTONES,
          COUNTER_LITERAL,
          REWRITES,
          CONDITIONS,
          BULK,
          BULK_REWRITES ->
          List.of(Side.DIRECT, Side.ENDPOINT);
    };
  }

  /** Returns the case whose crowd this case uses. */
  BystanderCase crowd() {
    return switch (this) {
      case BUSY_NEIGHBOUR, ZIPF_NEIGHBOURS -> TOMBSTONES;
      case TIER -> CURSORS;
      case TIER_WRITERS -> WRITERS;
      case SCAN,
          PAGE,
          CURSORS,
          REST,
          TOMBSTONES,
          WRITERS,
          COUNTER,
          COUNTER_LITERAL,
          JOB_READS,
          JOB_WRITES,
          REWRITES,
          CONDITIONS,
          BULK,
          BULK_REWRITES ->
          this;
    };
  }

  /** Returns the periods of a measured round. A window from the tenth second is twice as long. */
  Periods periods(Side side, Duration window) {
    if (this == REST) {
      return Periods.brief(window);
    }
    // The database alone learns no rates, so it needs no lead.
    Duration lead =
        (hasBusyNeighbours() || isJob()) && side.isProtected()
            ? NEIGHBOURS_LEAD
            : Periods.SHORT_LEAD;
    return hasBusyNeighbours() || hasTier() || isJob()
        ? new Periods(lead, ONSET, TENTH_SECOND, window.multipliedBy(2))
        : new Periods(lead, ONSET, ONSET, window);
  }

  boolean hasBusyNeighbours() {
    return this == BUSY_NEIGHBOUR || this == ZIPF_NEIGHBOURS;
  }

  boolean hasTier() {
    return this == TIER || this == TIER_WRITERS;
  }

  boolean isJob() {
    return this == JOB_READS || this == JOB_WRITES;
  }

  boolean isCounter() {
    return this == COUNTER || this == COUNTER_LITERAL;
  }

  /** Whether the endpoint sends its crowd's writes in batches. */
  boolean isBatched() {
    return this == WRITERS || isCounter();
  }

  int callers(Side side) {
    return side == Side.FEW ? FEW_CALLERS : callers();
  }

  /**
   * Returns the number of callers in the warm-up. An expensive statement gets few, because many
   * would leave a long backlog.
   */
  int warmingCallers(Side side) {
    return crowd() == TOMBSTONES || this == CONDITIONS ? FEW_CALLERS : callers(side);
  }

  int callers() {
    return switch (this) {
      case REST -> 0;
      case SCAN -> 16;
      case BULK, BULK_REWRITES -> 128;
      case PAGE, CURSORS, TOMBSTONES, WRITERS, COUNTER, COUNTER_LITERAL, REWRITES, CONDITIONS ->
          1_000;
      case JOB_READS, JOB_WRITES -> 500;
      case BUSY_NEIGHBOUR, ZIPF_NEIGHBOURS, TIER, TIER_WRITERS -> crowd().callers();
    };
  }

  /** Whether the load runs without a bystander. */
  boolean isAlone() {
    return this == SCAN || this == BULK || this == BULK_REWRITES;
  }

  boolean hasThroughputTarget() {
    return isAlone()
        || this == PAGE
        || this == CURSORS
        || isBatched()
        || isJob()
        || this == REWRITES;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
