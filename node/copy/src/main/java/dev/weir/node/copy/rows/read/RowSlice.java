package dev.weir.node.copy.rows.read;

import dev.weir.node.copy.rows.TokenRange;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Consecutive rows that one statement selects. */
sealed interface RowSlice {

  /** The tokens that the rows lie in. */
  TokenRange range();

  /** Whole partitions. */
  record Tokens(TokenRange range) implements RowSlice {}

  /**
   * Rows of one partition.
   *
   * @param partition the partition key; empty if only the token is known
   * @param prefix the values of the leading clustering columns
   * @param above excluded bound of the next clustering column
   * @param below excluded bound of the next clustering column
   */
  record Rows(
      long token,
      List<ByteBuffer> partition,
      List<ByteBuffer> prefix,
      @Nullable ByteBuffer above,
      @Nullable ByteBuffer below)
      implements RowSlice {

    static Rows ofToken(long token) {
      return new Rows(token, List.of(), List.of(), null, null);
    }

    @Override
    public TokenRange range() {
      return new TokenRange(token - 1, token);
    }

    boolean isWholePartition() {
      return prefix.isEmpty() && above == null && below == null;
    }
  }
}
