package dev.weir.node.failover;

import dev.weir.messages.Deadline;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.util.concurrent.CompletionStage;

/** A small query that tests whether a region's database answers. */
@FunctionalInterface
public interface HealthProbe {

  /** Reads a message that does not exist, which only the database can confirm. */
  Get NOTHING = new Get(new ChannelId(0), MessageId.of(1, 0, 0, 0));

  /** Does not block. The result fails if the database has not answered by {@code deadline}. */
  CompletionStage<?> probe(Deadline deadline);
}
