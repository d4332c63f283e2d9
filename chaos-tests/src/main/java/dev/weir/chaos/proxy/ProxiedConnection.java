package dev.weir.chaos.proxy;

import dev.weir.messages.Ticker;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A client's connection and the matching connection to the server. Thread-safe. */
final class ProxiedConnection {

  private final SocketChannel client;
  private final SocketChannel server;
  private final PerDirection<DirectionState> flows;
  private final PerDirection<ByteForwarder> forwarders;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final AtomicInteger flowing = new AtomicInteger();
  private final Consumer<ProxiedConnection> whenClosed;
  private volatile boolean closed;

  /** A task that blocks until it finishes or the connection closes. */
  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  ProxiedConnection(
      SocketChannel client,
      SocketChannel server,
      PerDirection<DirectionState> flows,
      SplittableRandom random,
      Ticker ticker,
      Consumer<ProxiedConnection> whenClosed) {
    this.whenClosed = whenClosed;
    this.client = client;
    this.server = server;
    this.flows = flows;
    this.forwarders =
        new PerDirection<>(
            new ByteForwarder(client, server, flows.upstream(), this, random.split(), ticker),
            new ByteForwarder(server, client, flows.downstream(), this, random.split(), ticker));
  }

  /** Starts forwarding in both directions. */
  void start() {
    flowing.set(Direction.values().length);
    for (Direction direction : Direction.values()) {
      ByteForwarder forwarder = forwarders.of(direction);
      work(forwarder::receive);
      work(() -> {
        forwarder.forward();
        if (flowing.decrementAndGet() == 0) {
          close();
        }
      });
      applyToxics(direction);
    }
  }

  private void work(Work work) {
    Thread thread =
        Thread.ofVirtual()
            .unstarted(() -> {
              try {
                work.run();
              } catch (IOException _) {
                // Propagate a reset to the other side, unless the connection is already closing.
                if (!closed) {
                  reset();
                }
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              } finally {
                threads.remove(Thread.currentThread());
              }
            });
    threads.add(thread);
    thread.start();
    if (closed) {
      thread.interrupt();
    }
  }

  /** Applies the connection-level toxics after a direction's toxics have changed. */
  void applyToxics(Direction direction) {
    if (forwarders.of(direction).isBroken()) {
      reset();
      return;
    }
    DirectionState flow = flows.of(direction);
    List<Toxic> now = flow.toxics();
    for (Toxic toxic : now) {
      if (toxic instanceof Toxic.ResetPeer(Duration after)) {
        work(() -> end(flow, now, toxic, after, this::reset));
      } else if (toxic instanceof Toxic.Timeout(Duration after)) {
        work(() -> end(flow, now, toxic, after, this::close));
      }
    }
  }

  /**
   * Ends the connection after the delay, unless the toxics were replaced meanwhile, even by equal
   * ones.
   */
  @SuppressWarnings("ReferenceEquality")
  private static void end(
      DirectionState flow, List<Toxic> then, Toxic toxic, Duration after, Runnable how)
      throws InterruptedException {
    Thread.sleep(after);
    if (flow.toxics() == then) {
      flow.applied(toxic);
      how.run();
    }
  }

  /** Closes both ends so that they see a reset. */
  void reset() {
    for (SocketChannel end : List.of(client, server)) {
      try {
        end.setOption(StandardSocketOptions.SO_LINGER, 0);
      } catch (IOException _) {
        // Already closed.
      }
    }
    close();
  }

  /** Closes both ends and discards buffered bytes. */
  void close() {
    closed = true;
    for (SocketChannel end : List.of(client, server)) {
      try {
        end.close();
      } catch (IOException _) {
        // Already closed.
      }
    }
    threads.forEach(Thread::interrupt);
    whenClosed.accept(this);
  }
}
