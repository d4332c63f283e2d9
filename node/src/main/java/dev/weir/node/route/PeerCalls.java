package dev.weir.node.route;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.topology.NodeId;
import java.util.concurrent.CompletionStage;

/** Sends requests to the other nodes of the local region. */
public interface PeerCalls {

  /**
   * Sends a request to a peer, which serves it itself. Does not block; fails at once if the peer is
   * unreachable.
   */
  <A extends Answer> CompletionStage<Served<A>> forward(NodeId node, Request<A> request, Call call);
}
