package dev.weir.chaos.proxy;

import dev.weir.messages.Ticker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Forwards one direction of one connection and applies the current toxics. */
final class ByteForwarder {

  private static final int CHUNK_BYTES = 16_384;
  private static final int MOST_CHUNKS = 256;

  /** Shorter delays are skipped, because a sleep would overshoot them. */
  private static final long MIN_SLEEP_NANOS = Duration.ofMillis(1).toNanos();

  private final SocketChannel source;
  private final SocketChannel target;
  private final DirectionState flow;
  private final ProxiedConnection connection;
  private final RandomGenerator random;
  private final Ticker ticker;
  private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(MOST_CHUNKS);
  private volatile boolean holed;

  /** Bytes forwarded so far. */
  private long passed;

  /** When the bandwidth limit allows the next write. */
  private long free;

  /** The bytes and time of one read. An empty chunk marks the end of the stream. */
  private record Chunk(ByteBuffer bytes, long nanos) {
    boolean isEnd() {
      return bytes.capacity() == 0;
    }
  }

  ByteForwarder(
      SocketChannel source,
      SocketChannel target,
      DirectionState flow,
      ProxiedConnection connection,
      RandomGenerator random,
      Ticker ticker) {
    this.source = source;
    this.target = target;
    this.flow = flow;
    this.connection = connection;
    this.random = random;
    this.ticker = ticker;
    this.free = ticker.nanos();
  }

  /** Whether bytes were dropped and forwarding more would leave a gap in the stream. */
  boolean isBroken() {
    return holed && !flow.dropsData();
  }

  /** Reads until the sender closes. Blocks while the queue is full. */
  void receive() throws IOException, InterruptedException {
    ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
    while (source.read(buffer.clear()) >= 0) {
      byte[] bytes = new byte[buffer.flip().remaining()];
      buffer.get(bytes);
      chunks.put(new Chunk(ByteBuffer.wrap(bytes), ticker.nanos()));
    }
    chunks.put(new Chunk(ByteBuffer.allocate(0), ticker.nanos()));
  }

  /** Writes queued chunks until the stream ends or a toxic closes the connection. */
  void forward() throws IOException, InterruptedException {
    Chunk chunk = chunks.take();
    while (!chunk.isEnd()) {
      if (isBroken()) {
        connection.reset();
      }
      forward(chunk);
      chunk = chunks.take();
    }
    for (Toxic toxic : flow.toxics()) {
      if (toxic instanceof Toxic.SlowClose(Duration delay)) {
        flow.applied(toxic);
        sleepUntil(chunk.nanos() + delay.toNanos());
      } else if (toxic.dropsData()) {
        flow.applied(toxic);
        holed = true;
        return;
      }
    }
    target.shutdownOutput();
  }

  private void forward(Chunk chunk) throws IOException, InterruptedException {
    List<Toxic> toxics = flow.toxics();
    for (Toxic toxic : toxics) {
      if (!prepare(chunk, toxic)) {
        return;
      }
    }
    WritePacing writePacing = WritePacing.of(toxics);
    while (chunk.bytes().hasRemaining()) {
      write(chunk.bytes(), writePacing);
    }
    for (Toxic toxic : toxics) {
      if (toxic instanceof Toxic.LimitData(long bytes) && passed >= bytes) {
        flow.applied(toxic);
        connection.close();
      }
    }
  }

  /** Applies a toxic before the chunk is written. Returns false to drop the chunk. */
  private boolean prepare(Chunk chunk, Toxic toxic) throws InterruptedException {
    switch (toxic) {
      case Toxic.HalfOpen _, Toxic.Timeout _ -> {
        flow.applied(toxic);
        holed = true;
        return false;
      }
      case Toxic.LostAnswer(double share) -> {
        if (random.nextDouble() < share) {
          flow.applied(toxic);
          connection.reset();
          return false;
        }
      }
      case Toxic.BitFlips(double share) -> flip(chunk.bytes(), share, toxic);
      case Toxic.Latency(Duration latency, Duration jitter) -> {
        flow.applied(toxic);
        long more = jitter.isZero() ? 0 : random.nextLong(jitter.toNanos());
        sleepUntil(chunk.nanos() + latency.toNanos() + more);
      }
      case Toxic.LimitData(long bytes) ->
          chunk.bytes().limit((int) Math.min(chunk.bytes().limit(), Math.max(0, bytes - passed)));
      case Toxic.Slicer _, Toxic.Bandwidth _ -> flow.applied(toxic);
      case Toxic.SlowClose _, Toxic.ResetPeer _ -> {
        // These apply to the connection as a whole.
      }
    }
    return true;
  }

  private void flip(ByteBuffer bytes, double share, Toxic toxic) {
    for (int i = 0; i < bytes.limit(); i++) {
      if (random.nextDouble() < share) {
        bytes.put(i, (byte) (bytes.get(i) ^ 1 << random.nextInt(Byte.SIZE)));
        flow.applied(toxic);
      }
    }
  }

  private void write(ByteBuffer bytes, WritePacing writePacing)
      throws IOException, InterruptedException {
    int end = bytes.limit();
    int length = Math.min(bytes.remaining(), writePacing.pieceBytes());
    bytes.limit(bytes.position() + length);
    // Count before writing, so that the count includes everything the receiver has seen.
    passed += length;
    flow.passed(length);
    while (bytes.hasRemaining()) {
      target.write(bytes);
    }
    bytes.limit(end);
    long now = ticker.nanos();
    free = Math.max(free - now, 0) + now + writePacing.nanos(length);
    if (free - now > MIN_SLEEP_NANOS) {
      sleepUntil(free);
    }
  }

  private void sleepUntil(long nanos) throws InterruptedException {
    long left = nanos - ticker.nanos();
    if (left > 0) {
      TimeUnit.NANOSECONDS.sleep(left);
    }
  }
}
