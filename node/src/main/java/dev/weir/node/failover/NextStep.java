package dev.weir.node.failover;

import dev.weir.messages.Answer;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;

/**
 * The request's next action, decided under the lock and executed outside it.
 *
 * @param <A> the answer type
 */
sealed interface NextStep<A extends Answer> {

  /** Waits for the next event. */
  record Await<A extends Answer>() implements NextStep<A> {}

  /** Sends an admitted attempt. */
  record Send<A extends Answer>(RegionAttempt attempt) implements NextStep<A> {}

  /** Completes the request. */
  record Succeed<A extends Answer>(Served<A> served) implements NextStep<A> {}

  /** Fails the request. */
  record Fail<A extends Answer>(WeirException failure) implements NextStep<A> {}
}
