package dev.weir.chaos.cluster.cqlproxy;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/** The options with which ScyllaDB announces a connection's shard in the SUPPORTED frame. */
final class ScyllaShardOptions {

  private ScyllaShardOptions() {}

  /**
   * Appends the shard options.
   *
   * @param options the body of a SUPPORTED frame: a count, then each option with its values
   * @param shard zero-based shard number
   */
  static byte[] added(byte[] options, long shard, int shards) {
    Map<String, String> more = new LinkedHashMap<>();
    more.put("SCYLLA_SHARD", Long.toString(shard));
    more.put("SCYLLA_NR_SHARDS", Integer.toString(shards));
    more.put("SCYLLA_PARTITIONER", "org.apache.cassandra.dht.Murmur3Partitioner");
    more.put("SCYLLA_SHARDING_ALGORITHM", "biased-token-round-robin");
    more.put("SCYLLA_SHARDING_IGNORE_MSB", "12");
    return CqlFrame.encode(body -> {
      body.writeShort(ByteBuffer.wrap(options).getShort() + more.size());
      body.write(options, Short.BYTES, options.length - Short.BYTES);
      for (Map.Entry<String, String> option : more.entrySet()) {
        body.writeUTF(option.getKey());
        body.writeShort(1);
        body.writeUTF(option.getValue());
      }
    });
  }
}
