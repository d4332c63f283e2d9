package dev.weir.node.copy.rows;

import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.Objects;

/** One of the two databases failed a request. The cause is the driver's error. */
public final class DatabaseFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Failures are stored and shown, and the driver's errors may list every node. */
  private static final int MAX_MESSAGE_LENGTH = 300;

  private final Side side;

  public DatabaseFailure(Side side, Throwable cause) {
    super(shortened(Objects.requireNonNullElse(cause.getMessage(), cause.toString())), cause);
    this.side = side;
  }

  /**
   * Waits for a database's answer.
   *
   * @throws DatabaseFailure if the request fails
   * @throws CancellationException if the thread is interrupted
   */
  public static <T> T await(Side side, CompletionStage<T> answer) {
    try {
      return answer.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new DatabaseFailure(side, Objects.requireNonNullElse(e.getCause(), e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    }
  }

  public Side side() {
    return side;
  }

  /** Reports that this failure left out a range. */
  public Failure leavingOut(TokenRange range, boolean unreadable) {
    return new Failure(range, side, unreadable, String.valueOf(getMessage()));
  }

  private static String shortened(String message) {
    return message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
  }
}
