package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.Patience;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.workload.LaterVersion;
import dev.weir.messages.History;
import dev.weir.messages.Slice;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Faults caused by broken or malicious clients. */
final class Intruders {

  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final int PATIENCE_MILLIS = 4_000;
  private static final int HELLO_AND_MORE = 64;

  private Intruders() {}

  private static Socket connect(NodePlan node) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(1 << 12);
    socket.connect(
        new InetSocketAddress(node.listen().host(), node.listen().port()), PATIENCE_MILLIS);
    socket.setSoTimeout(PATIENCE_MILLIS);
    return socket;
  }

  private static byte[] bytes(ByteBuffer frame) {
    byte[] all = new byte[frame.remaining()];
    frame.get(all);
    return all;
  }

  /** Whether the node closes the connection before the timeout. */
  private static boolean isClosed(Socket socket) {
    try {
      InputStream from = socket.getInputStream();
      while (from.read() >= 0) {
        // Discard the response.
      }
      return true;
    } catch (SocketTimeoutException _) {
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  /** Repeatedly sends invalid bytes and expects the node to close the connection. */
  abstract static sealed class Intruder extends Harm permits Broken, Lengths {

    private final NodePlan victim;
    private final AtomicLong closed = new AtomicLong();

    Intruder(Scene scene, PlannedFault plan) {
      super(scene, plan);
      this.victim = any(scene.nodes());
    }

    abstract byte[] speech();

    @Override
    final void inject() {
      again(PAUSE, this::intrude);
    }

    private void intrude() {
      try (Socket socket = connect(victim)) {
        socket.getOutputStream().write(speech());
        socket.shutdownOutput();
        if (isClosed(socket)) {
          closed.incrementAndGet();
        } else {
          broke(fault().number(), "%s leaves a broken connection open".formatted(victim.id()));
        }
      } catch (IOException _) {
        // The node closed the connection during the write.
        closed.incrementAndGet();
      }
    }

    @Override
    final void look() {
      saw("nonsense for " + victim.id(), closed.get() > 0, closed + " connections closed");
    }

    @Override
    final void heal() {
      rest();
    }
  }

  /** F31: sends malformed frames. */
  static final class Broken extends Intruder {

    Broken(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    /** Returns random bytes, or a truncated HELLO and request with up to three flipped bits. */
    @Override
    byte[] speech() {
      LaterVersion speaker = new LaterVersion();
      byte[] hello = bytes(speaker.hello());
      byte[] ask =
          bytes(speaker.ask(new History(scene.crowd().channel(random), Slice.newest(), 10)));
      ByteBuffer all = ByteBuffer.allocate(hello.length + ask.length).put(hello).put(ask);
      byte[] speech = new byte[random.nextInt(1, all.capacity())];
      all.flip().get(speech);
      if (random.nextInt(4) == 0) {
        random.nextBytes(speech);
      }
      for (int flips = random.nextInt(4); flips > 0; flips--) {
        speech[random.nextInt(speech.length)] ^= (byte) (1 << random.nextInt(8));
      }
      return speech;
    }
  }

  /** F32: sends a huge frame length or many empty frames. */
  static final class Lengths extends Intruder {

    private static final int TINY = 20_000;

    Lengths(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    byte[] speech() {
      return random.nextBoolean()
          ? ByteBuffer.allocate(HELLO_AND_MORE).putInt(0, Integer.MAX_VALUE - 8).array()
          : new byte[TINY];
    }
  }

  /** F33: some clients trickle bytes; one sends requests and never reads. */
  static final class Slow extends Harm {

    private static final int PEERS = 50;
    private static final int QUESTIONS = 5_000;
    private static final Duration DRIP = Duration.ofMillis(500);

    private final NodePlan victim;
    private final List<Socket> drips = new ArrayList<>();
    private final List<Socket> deaf = new ArrayList<>();
    private long cut;

    Slow(Scene scene, PlannedFault plan) {
      super(scene, plan);
      this.victim = any(scene.nodes());
    }

    @Override
    void inject() {
      try {
        for (int i = 0; i < PEERS; i++) {
          drips.add(connect(victim));
        }
        deaf.add(deaf());
      } catch (IOException e) {
        saw("connect to " + victim.id(), false, e.toString());
      }
      again(DRIP, this::drip);
    }

    private Socket deaf() throws IOException {
      LaterVersion speaker = new LaterVersion();
      Socket socket = connect(victim);
      socket.getOutputStream().write(bytes(speaker.hello()));
      Patience.pass(DRIP, scene.ticker());
      History asked = new History(scene.crowd().channel(random), Slice.newest(), 200);
      for (int i = 0; i < QUESTIONS; i++) {
        socket.getOutputStream().write(bytes(speaker.ask(asked)));
      }
      return socket;
    }

    private void drip() {
      for (Socket socket : List.copyOf(drips)) {
        if (isCut(socket)) {
          drips.remove(socket);
          cut++;
        }
      }
    }

    /** Whether a write fails. The first write after the node closes only triggers the reset. */
    private static boolean isCut(Socket socket) {
      try {
        socket.getOutputStream().write(0);
        return false;
      } catch (IOException _) {
        return true;
      }
    }

    @Override
    void look() {
      saw("slow peers of " + victim.id(), cut > 0, "%d of %d were cut".formatted(cut, PEERS));
      boolean noneLeft =
          Patience.holdsWithin(DRIP, () -> deaf.stream().allMatch(Slow::isCut), scene.ticker());
      saw("somebody never reads", noneLeft && !deaf.isEmpty(), noneLeft ? "cut" : "not cut");
    }

    @Override
    void heal() {
      rest();
      drips.forEach(Intruders::close);
      deaf.forEach(Intruders::close);
    }
  }

  /** F34: more connections than the node has file descriptors. */
  static final class Many extends Harm {

    private static final int CONNECTIONS = 3_000;
    private static final int SPARE = 300;
    private static final int USUAL = 16_384;

    private final NodePlan victim;
    private final List<Socket> sockets = new ArrayList<>();
    private final AtomicInteger most = new AtomicInteger();
    private int limit;

    Many(Scene scene, PlannedFault plan) {
      super(scene, plan);
      this.victim = any(scene.nodes());
    }

    @Override
    void inject() {
      limit = scene.cluster().openFiles(victim.id()) + SPARE;
      scene.cluster().limitFiles(victim.id(), limit);
      again(Duration.ofSeconds(1), this::connectAll);
    }

    private void connectAll() {
      sockets.forEach(Intruders::close);
      sockets.clear();
      try {
        for (int i = 0; i < CONNECTIONS; i++) {
          Socket socket = new Socket();
          sockets.add(socket);
          socket.connect(
              new InetSocketAddress(victim.listen().host(), victim.listen().port()), 200);
        }
      } catch (IOException _) {
        // The node accepts no more connections.
      }
      most.accumulateAndGet(scene.cluster().openFiles(victim.id()), Math::max);
    }

    @Override
    void look() {
      saw(
          "no file descriptors are left at " + victim.id(),
          most.get() >= limit - 2,
          "%s of %d".formatted(most, limit));
    }

    @Override
    void heal() {
      rest();
      sockets.forEach(Intruders::close);
      sockets.clear();
      if (limit > 0) {
        scene.cluster().limitFiles(victim.id(), USUAL);
        limit = 0;
      }
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // Already closed.
    }
  }
}
