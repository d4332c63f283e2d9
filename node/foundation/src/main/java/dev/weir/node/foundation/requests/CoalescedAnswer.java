package dev.weir.node.foundation.requests;

import dev.weir.messages.Answer;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Served;
import dev.weir.messages.Slice;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One read's part of the answer to a coalesced query. One page of messages can answer reads of
 * different sizes, and is encoded once for all of them.
 *
 * @param whole the common answer
 * @param part the waiter's part of the page; empty for the whole answer
 */
public record CoalescedAnswer<A extends Answer>(
    EncodeOnce whole, Optional<PagePart> part, Receipt receipt) implements Served<A> {

  @Override
  @SuppressWarnings("unchecked") // The creator guarantees the answer type.
  public A answer() {
    return part.isPresent() ? (A) part.get().of((Page) whole.answer()) : (A) whole.answer();
  }

  /**
   * The consecutive messages of a page that one read gets, with their own cursors.
   *
   * @param from start index, inclusive
   * @param to end index, exclusive
   */
  public record PagePart(
      int from,
      int to,
      Optional<Slice.Before> older,
      Optional<Slice.After> newer,
      boolean partial) {

    /** Builds the read's page. Copies only references. */
    Page of(Page whole) {
      return new Page(whole.messages().subList(from, to), older, newer, partial);
    }
  }

  /** An answer for many waiters, with its encoded form cached until all of them are completed. */
  public static final class EncodeOnce implements AutoCloseable {

    private final Answer answer;
    private @Nullable AutoCloseable made;
    private @Nullable RuntimeException defect;
    private @Nullable Error shortage;
    private boolean closed;

    public EncodeOnce(Answer answer) {
      this.answer = answer;
    }

    public Answer answer() {
      return answer;
    }

    /**
     * Applies {@code use} to the encoded form, which the first call creates. Both functions run
     * under the lock and must be fast.
     *
     * @param make encodes the answer; its result is closed with this object
     * @param use must retain any buffer that it keeps
     * @return empty after {@link #close}; the caller then encodes its own copy
     */
    @SuppressWarnings("unchecked") // Only the server calls this, always with the same type.
    public synchronized <T extends AutoCloseable, R> Optional<R> use(
        Function<Answer, T> make, Function<T, R> use) {
      if (closed) {
        return Optional.empty();
      }
      if (made == null) {
        made = makeOnce(make);
      }
      return Optional.of(use.apply((T) made));
    }

    /** Remembers a failure, because a thousand retries would worsen a memory shortage. */
    private AutoCloseable makeOnce(Function<Answer, ? extends AutoCloseable> make) {
      if (defect != null) {
        throw defect;
      }
      if (shortage != null) {
        throw shortage;
      }
      try {
        return make.apply(answer);
      } catch (RuntimeException e) {
        defect = e;
        throw e;
      } catch (Error e) {
        shortage = e;
        throw e;
      }
    }

    /** Releases the encoded form. */
    @Override
    public synchronized void close() {
      closed = true;
      if (made != null) {
        try {
          made.close();
        } catch (Exception e) {
          throw new IllegalStateException("cannot release an encoded answer", e);
        }
        made = null;
      }
    }
  }
}
