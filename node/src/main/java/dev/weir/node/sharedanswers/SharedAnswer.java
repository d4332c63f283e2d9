package dev.weir.node.sharedanswers;

import dev.weir.messages.Answer;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Served;
import java.util.Optional;

/**
 * One waiter's view of an answer that many waiters get.
 *
 * @param whole the common answer
 * @param part the waiter's part of the page; empty for the whole answer
 */
public record SharedAnswer<A extends Answer>(
    EncodeOnce whole, Optional<PagePart> part, Receipt receipt) implements Served<A> {

  @Override
  @SuppressWarnings("unchecked") // The creator guarantees the answer type.
  public A answer() {
    return part.isPresent() ? (A) part.get().of((Page) whole.answer()) : (A) whole.answer();
  }
}
