package dev.weir.client.protocol;

import dev.weir.messages.WeirException;
import java.time.Duration;

/**
 * Advice to spread a hot channel's reads over several nodes, each of which coalesces its part.
 *
 * @param nodes 2 to 255: the owner and the members that follow it in the range table
 * @param lasting how long the advice applies; in whole milliseconds, at most {@value #MAX_SECONDS}
 *     s
 */
public record Spread(int nodes, Duration lasting) {

  private static final int MAX_NODES = 255;
  private static final int MAX_SECONDS = 600;

  public Spread {
    if (nodes < 2 || nodes > MAX_NODES) {
      throw WeirException.invalid("a spread over %d nodes: 2 to 255".formatted(nodes));
    }
    if (lasting.isNegative() || lasting.toSeconds() > MAX_SECONDS) {
      throw WeirException.invalid("a spread lasting %s: at most 10 min".formatted(lasting));
    }
  }
}
