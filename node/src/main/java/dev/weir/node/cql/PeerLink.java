package dev.weir.node.cql;

import dev.weir.node.cql.protocol.DriverCodec;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.HopFrames;
import java.util.HashMap;
import java.util.Map;

/**
 * The owner's end of a peer's connection. That connection outlives the peer's drivers and this
 * node's database, so each side tells the other of such a loss. Runs on its event loop.
 */
final class PeerLink {
  private final EndpointContext context;
  private final DriverCodec codec;

  /** By stream. */
  private final Map<Integer, DriverRequest> unanswered = new HashMap<>();

  PeerLink(EndpointContext context, DriverCodec codec) {
    this.context = context;
    this.codec = codec;
  }

  void onRequest(DriverRequest request) {
    unanswered.put(request.frame().stream(), request);
  }

  void onAnswer(DriverRequest request) {
    unanswered.remove(request.frame().stream());
  }

  /** The request's answer may have crossed its withdrawal. */
  void onWithdrawal(int stream) {
    DriverRequest request = unanswered.get(stream);
    if (request != null) {
      request.withdraw();
    }
  }

  /** The peer closes the connection, because a close from here could cross a write. */
  void tick() {
    if (context.pools().isCutOff()) {
      codec.send(
          Frame.EVENT_STREAM,
          HopFrames.cutOff(codec.innerVersion(), context.topology().get().self().address()));
    }
  }
}
