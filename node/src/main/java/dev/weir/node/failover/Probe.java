package dev.weir.node.failover;

import dev.weir.messages.Deadline;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.util.concurrent.CompletionStage;

/** Asks a region's database something small, to see whether it answers. */
@FunctionalInterface
public interface Probe {

  /** A read of a message that does not exist: the database has to say so. */
  Get NOTHING = new Get(new ChannelId(0), MessageId.of(1, 0, 0, 0));

  /** Never blocks; fails, in the stage, if the database did not answer by {@code deadline}. */
  CompletionStage<?> probe(Deadline deadline);
}
