package dev.weir.node.sharedanswers;

import dev.weir.messages.Answer;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An answer for many waiters, with its encoded form cached until all of them are completed. */
public final class EncodeOnce implements AutoCloseable {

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
   * Applies {@code use} to the encoded form, which the first call creates. Both functions run under
   * the lock and must be fast.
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
        throw new IllegalStateException("what was made of an answer cannot be closed", e);
      }
      made = null;
    }
  }
}
