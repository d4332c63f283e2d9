package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Tokens;

/** The result of a read's attempt to join a flight. */
sealed interface JoinResult<A extends Answer> {

  /** The read joined a running flight or a batch. */
  record Joined<A extends Answer>() implements JoinResult<A> {

    private static final Joined<?> JOINED = new Joined<>();

    @SuppressWarnings("unchecked") // The record holds no value of type A.
    static <A extends Answer> JoinResult<A> joined() {
      return (JoinResult<A>) JOINED;
    }
  }

  /** The read leads a new flight, whose query the caller must send. */
  record Leads<A extends Answer>(Flight<A> flight) implements JoinResult<A> {}

  /**
   * The channel has too many flights, so the read runs unshared. It carries its claims, because it
   * may still join a flight at the owner.
   */
  record Alone<A extends Answer>(Tokens claims) implements JoinResult<A> {}

  /** A waiter limit is reached. */
  record Refused<A extends Answer>(String why) implements JoinResult<A> {}
}
