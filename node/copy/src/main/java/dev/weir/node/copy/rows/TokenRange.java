package dev.weir.node.copy.rows;

/** The Murmur3 tokens above {@code after}, up to and including {@code upTo}. It never wraps. */
public record TokenRange(long after, long upTo) {
  public TokenRange {
    if (after >= upTo) {
      throw new IllegalArgumentException("(%d, %d] is empty".formatted(after, upTo));
    }
  }

  public boolean has(long token) {
    return after < token && token <= upTo;
  }
}
