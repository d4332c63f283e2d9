package dev.weir.node.admission;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;

/**
 * A request below the coalescers, as the stages that serve both ports see it. Any thread may call,
 * and no method blocks.
 *
 * @param <T> its answer
 */
public interface Work<T> {

  /**
   * The outcome of a request that leaves a queue for its key's owner. It says nothing about the
   * database, and reaches no caller. It is never thrown, so one instance serves.
   */
  WeirException MOVES = new WeirException(ErrorCode.OVERLOADED, "the request moves to its owner");

  /**
   * A partition as operators read it.
   *
   * @param table {@code keyspace.table}; empty on the native port, or if it is unknown
   * @param key the partition key or the channel; the statement if the key cannot be told
   */
  record Name(String table, String key) {
    @Override
    public String toString() {
      return (table + " " + key).strip();
    }
  }

  Port port();

  /** The hash of its partition, or else of its statement. All nodes compute the same one. */
  long key();

  /** Costs microseconds, so only a partition that is held back or refused is asked. */
  Name name();

  boolean isWrite();

  /** Whether it may be sent again after an unknown outcome. */
  boolean isRepeatable();

  Priority priority();

  /** The connection that it came over. Connections take turns. */
  Object caller();

  String callerName();

  /** Its estimated size. */
  long bytes();

  long bytesOf(T answer);

  /** The time until its last caller stops waiting. */
  long leftNanos(long nowNanos);

  /** Whether its latency reflects the load of this region's database. */
  boolean isMeasured(int region);

  /**
   * The time between {@code startedNanos} and the start of the answering attempt. A silent database
   * node has taken it, so latency samples exclude it.
   */
  default long wastedNanos(long startedNanos) {
    return 0;
  }

  /** The database's round trips for it. The concurrency limit judges the latency of one. */
  default int roundTrips() {
    return 1;
  }

  /** Whether it is a CQL statement that another node has sent to its partition's owner. */
  default boolean isForwarded() {
    return false;
  }

  /** Whether it comes from a node that serves other partitions, which this node does not see. */
  default boolean hasBystanders() {
    return false;
  }

  /** Called when it reaches admission control, unless it skips the queues. */
  void onQueued();

  /** Called when it leaves admission control for the database. */
  default void onStarted(long nowNanos) {}

  /** Whether it only counts as held back, and neither waits nor is refused. */
  default boolean isDryRun() {
    return false;
  }

  /** False for a dry run that admission control ignores. */
  default boolean isCounted() {
    return true;
  }
}
