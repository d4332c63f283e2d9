package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.workload.LaterVersion;
import dev.weir.messages.History;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Clients that speak a newer protocol version than the nodes. */
final class Speakers {

  private static final int QUESTIONS = 10;
  private static final int PATIENCE_MILLIS = 5_000;

  private Speakers() {}

  /** Sends a few reads directly to the node, waits for the responses and returns their number. */
  static int ask(NodePlan node, Supplier<ChannelId> channels) throws IOException {
    LaterVersion speaker = new LaterVersion();
    try (Socket socket = new Socket(node.listen().host(), node.listen().port())) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      write(socket, speaker.hello());
      int answers = hear(socket, speaker, 1);
      for (int i = 0; i < QUESTIONS; i++) {
        write(socket, speaker.ask(new History(channels.get(), Slice.newest(), 10)));
      }
      return answers + hear(socket, speaker, QUESTIONS);
    }
  }

  private static int hear(Socket socket, LaterVersion speaker, int least) throws IOException {
    byte[] some = new byte[1 << 16];
    int answers = 0;
    while (answers < least) {
      int length = socket.getInputStream().read(some);
      if (length < 0) {
        throw new IOException("closed after %d answers".formatted(answers));
      }
      answers += speaker.hear(Arrays.copyOf(some, length));
    }
    return answers;
  }

  private static void write(Socket socket, ByteBuffer frame) throws IOException {
    socket.getOutputStream().write(frame.array(), frame.position(), frame.remaining());
  }

  /** F9: repeatedly reads from a random node as a newer client. */
  static final class Later extends Harm {

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final AtomicLong answered = new AtomicLong();

    Later(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      again(PAUSE, this::talk);
    }

    private void talk() {
      NodePlan node = any(scene.regions().nodes());
      try {
        answered.addAndGet(ask(node, () -> scene.crowd().channel(random)));
      } catch (IOException | IllegalStateException e) {
        broke("F9", "a later client at %s: %s".formatted(node.id(), e));
      }
    }

    @Override
    void look() {
      saw("clients of a later version ask", answered.get() > 0, answered + " answers");
    }

    @Override
    void heal() {
      rest();
    }
  }
}
