package dev.weir.node.foundation;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes started parts in reverse order, each once, even if one fails. For one thread. */
public final class StopList implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StopList.class);

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  public <T extends AutoCloseable> T add(T part) {
    parts.push(part);
    return part;
  }

  @Override
  public void close() {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (Exception e) {
        log.error("a component failed to stop", e);
      }
    }
  }
}
