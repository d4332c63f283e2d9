package dev.weir.node.ownership.route;

import dev.weir.node.admission.Work;
import dev.weir.node.foundation.requests.Outcome;
import dev.weir.topology.NodeId;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;

/** A request that may reach any node, and goes to its key's owner only while the key is hot. */
public interface RoutedWork<T> extends Work<T> {

  /** Whether another node may serve it. */
  boolean mayForward();

  /** Whether it may be sent again after an unknown outcome. */
  boolean isRepeatable();

  /** The number of requests that wait for its answer. */
  int requests();

  /**
   * Lets a peer serve it. If no answer arrives, the failure has an {@link Outcome}.
   *
   * @param throttled becomes its {@link #isThrottledAtSender} there
   */
  CompletionStage<T> sendTo(NodeId peer, boolean throttled);

  /** Lets the answer to a forwarded request say that this node throttles its partition. */
  void markThrottledAtOwner();

  /** Whether the owner's answer has said so. */
  boolean isThrottledAtOwner();

  /**
   * Lets it leave a local queue for the owner. If its key is hot and the owner accepts forwarded
   * requests when its turn comes, it does not run, and the later stages fail with {@link
   * Outcome.Cause#REDIRECTED}. That happens at most once, and never after another node has had it.
   */
  void moveWhenDequeued(NodeId owner, LongPredicate hot);
}
