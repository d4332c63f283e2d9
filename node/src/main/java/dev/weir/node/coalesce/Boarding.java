package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Tokens;

/** The result of a read's attempt to join a flight. */
sealed interface Boarding<A extends Answer> {

  /** The read joined a running flight or a batch. */
  record Joined<A extends Answer>() implements Boarding<A> {

    private static final Joined<?> JOINED = new Joined<>();

    @SuppressWarnings("unchecked") // The record holds no value of type A.
    static <A extends Answer> Boarding<A> joined() {
      return (Boarding<A>) JOINED;
    }
  }

  /** The read leads a new flight, whose query the caller must send. */
  record Leads<A extends Answer>(Flight<A> flight) implements Boarding<A> {}

  /**
   * The channel has too many flights, so the read runs unshared. It carries its claims, because it
   * may still join a flight at the owner.
   */
  record Alone<A extends Answer>(Tokens claims) implements Boarding<A> {}

  /** A waiter limit is reached. */
  record Refused<A extends Answer>(String why) implements Boarding<A> {}
}
