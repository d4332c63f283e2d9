package dev.weir.node.server;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Deadline;
import java.util.concurrent.CompletionStage;

/** Leases worker ids to clients and to nodes of remote regions. */
@FunctionalInterface
public interface LeaseHandler {

  /**
   * Answers a lease request. Does not block; fails with a {@link dev.weir.messages.WeirException}.
   */
  CompletionStage<Reply> answer(Query.AboutWorker query, Deadline deadline);
}
