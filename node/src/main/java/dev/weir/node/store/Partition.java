package dev.weir.node.store;

import dev.weir.node.store.layout.Bucket;
import dev.weir.topology.ChannelId;

/**
 * The key of a partition of messages. It holds only the bucket's number, because a change of width
 * can end a bucket early.
 */
record Partition(ChannelId channel, int bucket) {

  Partition(ChannelId channel, Bucket bucket) {
    this(channel, bucket.number());
  }
}
