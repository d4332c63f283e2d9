package dev.weir.client.transport;

import dev.weir.client.tls.Tls;
import dev.weir.messages.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The platform that a client runs on: clocks, randomness, event loop, sockets and DNS. A client
 * uses these only through this interface, so a simulator can run it deterministically.
 *
 * <p>{@link WeirClient#on}, {@link Peers#on} and {@link RegionLink#on} each create one {@link
 * Driver}. Several clients may share a platform.
 */
public interface Ground {

  /**
   * Returns the system platform: real sockets and clocks, a daemon thread per client, and a
   * thread-safe secure random generator.
   */
  static Ground machine() {
    return SystemPlatform.withSecureRandom();
  }

  /** Returns a platform whose sockets use TLS and verify the nodes' certificates. */
  default Ground withTls(Tls tls) {
    return new TlsPlatform(this, tls);
  }

  /** The monotonic clock for deadlines and timers. */
  Ticker ticker();

  /** The wall clock for message ids and timestamps. */
  InstantSource wall();

  /**
   * The source of randomness. Used on the event loop, and by the constructing thread before the
   * first turn.
   *
   * <p>A {@link WeirClient} also draws its lease holder id here. Two clients with the same holder
   * id would generate the same message ids.
   */
  RandomGenerator random();

  /** Runs TLS handshake tasks, and callbacks that the configured executor rejects. */
  Executor spare();

  /** Returns a host resolver, which the client closes. */
  Names names();

  /** Returns a driver that runs {@code turns} once it is started. */
  Driver driver(Turns turns);

  /**
   * The body of a client's event loop. A turn is one iteration. Turns never overlap, and each
   * happens-before the next, but they may run on different threads.
   */
  interface Turns {

    /** No turn is due until {@link Driver#wake} is called. */
    long NEVER = Long.MAX_VALUE;

    /**
     * Runs due tasks and timers, then flushes writes. Call it soon after {@link Driver#wake}, after
     * a {@link Watcher} event, and when {@link #leftNanos} have passed. Extra calls are harmless.
     */
    void turn();

    /**
     * The time until the next turn is due, 0 or more, or {@link #NEVER}. Call only between turns.
     */
    long leftNanos();

    /** Ends the loop: fails pending requests and closes every socket. */
    void end();
  }

  /** Runs the event loop of one client. */
  interface Driver {

    /** Starts the loop. */
    void start();

    /**
     * Requests a turn. The turn may run before this returns, but never inside another turn.
     * Thread-safe.
     */
    void wake();

    /**
     * Calls {@link Turns#end} after the current turn, and nothing after that. Waits for the end
     * unless called inside a turn. Thread-safe and idempotent.
     */
    void stop();

    /** Whether the calling thread would deadlock by waiting for a turn. */
    boolean mustNotWait();

    /**
     * Creates an unconnected socket. Event loop only.
     *
     * @param watcher receives the socket's events until it is closed
     * @throws IOException if no socket can be created
     */
    Socket socket(Watcher watcher) throws IOException;
  }

  /**
   * A non-blocking socket. {@code read} returns 0 if no data is available and −1 at the end of the
   * stream. {@code write} accepts as much as fits. Use only in turns and watcher events.
   */
  interface Socket extends ByteChannel {

    /**
     * Starts to connect.
     *
     * @return true if already connected; the watcher is then not notified
     */
    boolean connect(InetSocketAddress target) throws IOException;

    /** Enables or disables {@link Watcher#writable} events. */
    void awaitRoom(boolean wanted);

    /** Allocates a buffer for one direction. Frames may be larger than the buffer. */
    ByteBuffer buffer();
  }

  /** Receives a socket's events. They arrive between turns, and a turn follows them. */
  interface Watcher {

    /** The socket has connected. */
    void connected();

    /** The socket failed to connect, or broke. */
    void failed(IOException cause);

    /** Data or the end of the stream is available. Repeats until it is read. */
    void readable();

    /** The socket can accept more data. */
    void writable();
  }

  /** Resolves host names. */
  interface Names extends AutoCloseable {

    /**
     * Calls one of the callbacks once, on any thread, possibly before returning. A closed resolver
     * may call neither.
     *
     * @param found receives one or more addresses
     */
    void lookUp(
        String host, Consumer<List<InetAddress>> found, Consumer<UnknownHostException> unknown);

    @Override
    void close();
  }
}
