package dev.weir.chaos.sim.cluster;

import dev.weir.chaos.sim.kernel.Stream;
import dev.weir.node.server.InMemoryConnection;
import dev.weir.node.server.InMemoryRemoteEnd;
import dev.weir.node.server.InMemoryServer;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A node's end of a connection: carries bytes between the network and the server's pipeline. */
final class FedConnection implements InMemoryRemoteEnd {

  private final Stream stream;
  private final InMemoryConnection connection;
  private final Dialogue dialogue;
  private boolean left;
  private boolean over;

  FedConnection(Stream stream, InMemoryServer server, Dialogue dialogue) {
    this.stream = stream;
    this.dialogue = dialogue;
    this.connection = server.accept("a host", this);
    stream.owner(this::pump);
  }

  void pump() {
    try {
      for (byte[] bytes = stream.take(); bytes != null; bytes = stream.take()) {
        dialogue.came(ByteBuffer.wrap(bytes));
        connection.receive(ByteBuffer.wrap(bytes));
      }
      if (stream.isEnded() && !over) {
        over();
        connection.end();
      } else if (left && stream.isWritable()) {
        left = false;
        dialogue.waited();
        connection.resumeWriting();
      }
    } catch (IOException e) {
      if (!over) {
        over();
        connection.reset();
      }
    }
  }

  @Override
  public void receive(ByteBuffer bytes) {
    ByteBuffer offered = bytes.duplicate();
    try {
      stream.write(bytes);
      dialogue.left(offered.limit(bytes.position()));
      if (bytes.hasRemaining()) {
        left = true;
        dialogue.waited();
      }
    } catch (IOException e) {
      // The next pump reports the failure to the pipeline.
      bytes.position(bytes.limit());
      stream.wake();
    }
  }

  @Override
  public void closed() {
    over();
    stream.close();
  }

  private void over() {
    over = true;
    dialogue.ended();
  }
}
