package dev.weir.node.failover;

import dev.weir.messages.Answer;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;

/**
 * The request's next action, decided under the lock and executed outside it.
 *
 * @param <A> the answer type
 */
sealed interface Plan<A extends Answer> {

  /** Waits for the next event. */
  record Await<A extends Answer>() implements Plan<A> {}

  /** Sends an admitted attempt. */
  record Ask<A extends Answer>(Attempt attempt) implements Plan<A> {}

  /** Completes the request. */
  record Give<A extends Answer>(Served<A> served) implements Plan<A> {}

  /** Fails the request. */
  record Fail<A extends Answer>(WeirException failure) implements Plan<A> {}
}
