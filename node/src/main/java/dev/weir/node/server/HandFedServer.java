package dev.weir.node.server;

import dev.weir.messages.Ticker;

/**
 * A server without sockets or threads, for the simulator and tests. Its connections use the same
 * handlers as real ones. The caller moves the bytes and drives the event loop with {@link #turn}.
 * Single-threaded and non-blocking.
 */
public final class HandFedServer implements AutoCloseable {

  private final Door door;
  private final HandFedLoop loop;
  private int accepted;

  /**
   * Creates a server.
   *
   * @param wanted called once when {@link #turn} becomes necessary; must be fast and must not run
   *     the tasks itself
   */
  public HandFedServer(Door door, Ticker ticker, Runnable wanted) {
    this.door = door;
    this.loop = new HandFedLoop(ticker, wanted);
  }

  /**
   * Opens a connection. As with a socket, the node may still reject it later.
   *
   * @param from the client's address in logs
   */
  public HandFedConnection accept(String from, FarEnd end) {
    HandFedChannel channel = new HandFedChannel(++accepted, from, end);
    channel.config().setWriteBufferWaterMark(Door.WATER_MARK);
    channel.pipeline().addLast(door.entrance());
    var _ = loop.register(channel);
    return new HandFedConnection(channel, loop);
  }

  /** Runs all due tasks, including those they submit. */
  public void turn() {
    loop.turn();
  }

  /** Nanoseconds until the next task is due; {@link Long#MAX_VALUE} if there is none. */
  public long leftNanos() {
    return loop.leftNanos();
  }

  /** Closes all connections without waiting for responses. */
  @Override
  public void close() {
    var _ = door.group().close();
    turn();
  }
}
