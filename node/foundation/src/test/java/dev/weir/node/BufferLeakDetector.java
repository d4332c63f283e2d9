package dev.weir.node;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails the module's test run if any test leaked a buffer. JUnit loads it automatically; the build
 * makes Netty track every buffer.
 */
public final class BufferLeakDetector implements BeforeAllCallback {

  private static final Queue<String> LEAKS = new ConcurrentLinkedQueue<>();
  private static final int ROUNDS = 3;
  private static final int PROBES = 8;
  private static final long PATIENCE_MILLIS = 2_000;

  @Override
  public void beforeAll(ExtensionContext context) {
    // Surefire gives each class a root context of its own, and a search collects all garbage.
    context
        .getStore(ExtensionContext.StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(BufferLeakDetector.class, key -> new EndOfRun());
  }

  /** Closed by JUnit when the last test is over. */
  private static final class EndOfRun implements AutoCloseable {

    EndOfRun() {
      ByteBufUtil.setLeakListener((type, records) -> LEAKS.add(records));
    }

    @Override
    public void close() throws InterruptedException {
      search();
      if (!LEAKS.isEmpty()) {
        throw new AssertionError(
            "%d buffers were not released:%n%s".formatted(LEAKS.size(), String.join("\n", LEAKS)));
      }
    }
  }

  /** Makes Netty report unreachable buffers that were not released. */
  public static void search() throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      collectGarbage();
      for (int i = 0; i < PROBES; i++) {
        ByteBufAllocator.DEFAULT.directBuffer(1).release();
      }
    }
  }

  /** Removes expected leaks, and returns whether there were any. */
  static boolean forget(Predicate<String> expected) {
    return LEAKS.removeIf(expected);
  }

  /** Returns once existing garbage has reached its reference queues. */
  private static void collectGarbage() throws InterruptedException {
    ReferenceQueue<Object> queue = new ReferenceQueue<>();
    WeakReference<Object> sentinel = new WeakReference<>(new Object(), queue);
    System.gc();
    if (queue.remove(PATIENCE_MILLIS) != sentinel) {
      throw new AssertionError("no garbage was collected in %d ms".formatted(PATIENCE_MILLIS));
    }
  }
}
