package dev.weir.node.store;

import dev.weir.topology.ChannelId;

/** The partition key of the messages table. */
record BucketKey(ChannelId channel, Bucket bucket) {}
