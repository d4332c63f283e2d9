package dev.weir.node.server;

import dev.weir.client.protocol.Reply;
import dev.weir.node.sharedanswers.SharedAnswer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects a connection's requests that get the same answer as the one written last. One frame with
 * their ids answers them all, so the messages are sent once. Event loop only.
 */
final class RepeatedAnswers {

  private List<Long> ids = new ArrayList<>(0);
  private @Nullable SharedAnswer<?> answer;
  private long answered;

  /** Records the answer just written. */
  void begin(SharedAnswer<?> share, long id) {
    answer = share;
    answered = id;
  }

  /** Adds the request if it gets the answer written last. */
  @SuppressWarnings("ReferenceEquality")
  boolean tryAdd(SharedAnswer<?> share, long id) {
    return share == answer && ids.size() < Reply.Ditto.MAX_IDS && ids.add(id);
  }

  /** The id of the request that got the full answer. */
  long answered() {
    return answered;
  }

  /** Returns the collected ids and stops collecting. Called before anything else is written. */
  List<Long> end() {
    answer = null;
    if (ids.isEmpty()) {
      return List.of();
    }
    List<Long> waiting = ids;
    ids = new ArrayList<>(0);
    return waiting;
  }
}
