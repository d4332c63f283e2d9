package dev.weir.node.foundation.requests;

/**
 * One core of a ScyllaDB node, or a whole Cassandra node.
 *
 * @param node the host; empty if it is unknown
 * @param number negative on Cassandra
 */
public record DatabaseShard(String node, int number) {

  /** Stands for the whole database, such as for a scan. */
  public static final DatabaseShard UNKNOWN = new DatabaseShard("", -1);

  /** Such as {@code 10.0.0.5 shard 3}. */
  @Override
  public String toString() {
    return number < 0 ? node : node + " shard " + number;
  }
}
