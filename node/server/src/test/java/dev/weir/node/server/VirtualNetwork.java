package dev.weir.node.server;

import dev.weir.client.transport.Ground;
import dev.weir.messages.Ticker;
import dev.weir.node.VirtualTime;
import dev.weir.node.server.port.InMemoryConnection;
import dev.weir.node.server.port.InMemoryRemoteEnd;
import dev.weir.node.server.port.InMemoryServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An in-memory network with a latency of 0.1 ms. Servers are addressed by port. One thread. */
public final class VirtualNetwork implements Ground {

  private static final long WAY_NANOS = Duration.ofNanos(100_000).toNanos();

  private final VirtualTime time;
  private final RandomGenerator random;
  private Duration ahead;
  private final Map<Integer, InMemoryServer> servers;

  public VirtualNetwork(VirtualTime time, long seed) {
    this(time, new SplittableRandom(seed), Duration.ZERO, new HashMap<>());
  }

  private VirtualNetwork(
      VirtualTime time,
      RandomGenerator random,
      Duration ahead,
      Map<Integer, InMemoryServer> servers) {
    this.time = time;
    this.random = random;
    this.ahead = ahead;
    this.servers = servers;
  }

  /** The same network, on a machine whose wall clock is ahead. */
  VirtualNetwork ahead(Duration by) {
    return new VirtualNetwork(time, random, by, servers);
  }

  /** Sets this machine's clock ahead of the true time. */
  void setClock(Duration by) {
    ahead = by;
  }

  /** Binds a server to a port. */
  void listen(int port, InMemoryServer server) {
    servers.put(port, server);
  }

  @Override
  public Ticker ticker() {
    return time;
  }

  @Override
  public InstantSource wall() {
    return () -> time.instant().plus(ahead);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Executor spare() {
    return Runnable::run;
  }

  @Override
  public Names names() {
    return new Names() {
      @Override
      public void lookUp(
          String host, Consumer<List<InetAddress>> found, Consumer<UnknownHostException> unknown) {
        found.accept(List.of(InetAddress.getLoopbackAddress()));
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public Driver driver(Turns turns) {
    return new VirtualLoopDriver(turns);
  }

  /** Runs the client's event loop on virtual time. */
  private final class VirtualLoopDriver implements Driver {

    private final Turns turns;
    private long plannedNanos = Turns.NEVER;
    private boolean stopped;

    VirtualLoopDriver(Turns turns) {
      this.turns = turns;
    }

    @Override
    public void start() {
      wake();
    }

    @Override
    public void wake() {
      plan(0);
    }

    private void plan(long leftNanos) {
      if (leftNanos == Turns.NEVER || time.nanos() + leftNanos >= plannedNanos) {
        return;
      }
      long atNanos = time.nanos() + leftNanos;
      plannedNanos = atNanos;
      time.after(
          leftNanos,
          () -> {
            if (plannedNanos == atNanos) {
              turn();
            }
          });
    }

    private void turn() {
      plannedNanos = Turns.NEVER;
      if (stopped) {
        return;
      }
      turns.turn();
      plan(turns.leftNanos());
    }

    @Override
    public void stop() {
      if (!stopped) {
        stopped = true;
        turns.end();
      }
    }

    @Override
    public boolean mustNotWait() {
      return true;
    }

    @Override
    public Socket socket(Watcher watcher) {
      return new VirtualSocket(this, watcher);
    }
  }

  /** The client's end of a connection. */
  private final class VirtualSocket implements Socket, InMemoryRemoteEnd {

    private final VirtualLoopDriver loopDriver;
    private final Watcher watcher;
    private final Queue<ByteBuffer> inbox = new ArrayDeque<>();
    private Optional<InMemoryConnection> server = Optional.empty();
    private boolean ended;
    private boolean open = true;

    VirtualSocket(VirtualLoopDriver loopDriver, Watcher watcher) {
      this.loopDriver = loopDriver;
      this.watcher = watcher;
    }

    @Override
    public boolean connect(InetSocketAddress target) {
      later(() -> {
        @Nullable InMemoryServer there = servers.get(target.getPort());
        if (there == null) {
          watcher.failed(new ConnectException("nobody at " + target));
        } else {
          server = Optional.of(there.accept("wire", this));
          watcher.connected();
        }
      });
      return false;
    }

    private void later(Runnable task) {
      time.after(
          WAY_NANOS,
          () -> {
            if (open) {
              task.run();
              loopDriver.wake();
            }
          });
    }

    @Override
    public void receive(ByteBuffer bytes) {
      ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
      later(() -> {
        inbox.add(copy);
        watcher.readable();
      });
    }

    @Override
    public void closed() {
      later(() -> {
        ended = true;
        watcher.readable();
      });
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (!open) {
        throw new ClosedChannelException();
      }
      int before = target.position();
      while (!inbox.isEmpty() && target.hasRemaining()) {
        ByteBuffer first = inbox.element();
        int size = Math.min(first.remaining(), target.remaining());
        target.put(first.slice(first.position(), size));
        first.position(first.position() + size);
        if (!first.hasRemaining()) {
          inbox.remove();
        }
      }
      int read = target.position() - before;
      return read == 0 && ended ? -1 : read;
    }

    @Override
    public int write(ByteBuffer bytes) {
      int size = bytes.remaining();
      ByteBuffer copy = ByteBuffer.allocate(size).put(bytes).flip();
      time.after(WAY_NANOS, () -> server.ifPresent(there -> there.receive(copy)));
      return size;
    }

    @Override
    public void awaitRoom(boolean wanted) {}

    @Override
    public ByteBuffer buffer() {
      return ByteBuffer.allocate(8_192);
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public void close() {
      if (open) {
        open = false;
        time.after(WAY_NANOS, () -> server.ifPresent(InMemoryConnection::end));
      }
    }
  }
}
