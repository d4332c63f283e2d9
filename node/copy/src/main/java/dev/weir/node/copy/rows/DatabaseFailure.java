package dev.weir.node.copy.rows;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** One of the two databases failed a request. The cause is the driver's error. */
public final class DatabaseFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Failures are stored and shown, and an error may quote a whole statement. */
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
      throw new DatabaseFailure(side, ofFirstNode(Objects.requireNonNullElse(e.getCause(), e)));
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

  /**
   * Returns the first database node's own error, which says more than the driver's list of the
   * nodes that it tried.
   */
  private static Throwable ofFirstNode(Throwable error) {
    return error instanceof AllNodesFailedException all
        ? all.getAllErrors().values().stream().flatMap(List::stream).findFirst().orElse(error)
        : error;
  }

  private static String shortened(String message) {
    return message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
  }
}
