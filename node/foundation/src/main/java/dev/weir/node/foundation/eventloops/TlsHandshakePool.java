package dev.weir.node.foundation.eventloops;

import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * The thread pool for TLS handshakes. The newest task runs first, because its client has the most
 * time left. Tasks of closed connections are dropped. In a connection storm, the threads thus work
 * on handshakes that can still succeed.
 */
public final class TlsHandshakePool implements AutoCloseable {

  private final ExecutorService threads;

  /** At most one task per open connection, because TLS submits them one at a time. */
  private final SequencedMap<Channel, Runnable> waiting = new LinkedHashMap<>();

  public TlsHandshakePool(int threads) {
    this.threads =
        Executors.newFixedThreadPool(threads, new DefaultThreadFactory("weir-handshakes", true));
  }

  /** The executor for one connection. */
  public Executor of(Channel channel) {
    channel.closeFuture().addListener(closed -> drop(channel));
    return task -> {
      add(channel, task);
      threads.execute(this::runLatest);
    };
  }

  private synchronized void add(Channel channel, Runnable task) {
    if (channel.isOpen()) {
      waiting.putLast(channel, task);
    }
  }

  private synchronized void drop(Channel channel) {
    waiting.remove(channel);
  }

  /** Runs the newest task, if any is left. */
  private void runLatest() {
    Runnable task = latest();
    if (task != null) {
      task.run();
    }
  }

  private synchronized @Nullable Runnable latest() {
    Map.Entry<Channel, Runnable> entry = waiting.pollLastEntry();
    return entry == null ? null : entry.getValue();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
