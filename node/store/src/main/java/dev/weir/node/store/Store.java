package dev.weir.node.store;

import dev.weir.messages.Deadline;
import dev.weir.messages.Messages;
import dev.weir.messages.ReadLevel;
import dev.weir.node.foundation.requests.DatabaseShard;
import dev.weir.topology.ChannelId;
import java.util.concurrent.CompletionStage;

/** A region's message database, with its health. */
public interface Store extends Messages {

  /**
   * Reads one small row at a local quorum. Does not block. Fails with UNAVAILABLE, OVERLOADED or
   * DEADLINE_EXCEEDED.
   */
  CompletionStage<?> probe(Deadline deadline);

  /**
   * Whether replicas exist in several data centres, which may lag behind each other. Does not
   * block; may change while the store is open.
   */
  boolean spansRegions();

  /** Changes whenever reads may have moved to another storage format. Does not block. */
  default long formatRevision() {
    return 0;
  }

  /** The CQL name of the consistency level that a read would use. Does not block. */
  String consistency(ReadLevel level);

  /** The number of connected database nodes in the region. */
  long connectedNodes();

  /**
   * The shard of the first replica of a channel's newest messages. It may be a guess. Does not
   * block.
   */
  default DatabaseShard shardOf(ChannelId channel) {
    return DatabaseShard.UNKNOWN;
  }
}
