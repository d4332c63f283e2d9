package dev.weir.chaos.cql;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.response.result.Rows;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.topology.NodeAddress;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** A blocking CQL connection without a driver's retries, timeouts and choice of streams. */
final class RawConnection implements AutoCloseable {

  private static final int VERSION = 4;
  private static final int SILENCE_LIMIT_MILLIS = 120_000;

  private final Socket socket;
  private final DataInputStream in;

  RawConnection(NodeAddress address) throws IOException {
    socket = new Socket(address.host(), address.port());
    socket.setSoTimeout(SILENCE_LIMIT_MILLIS);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    send(1, new Startup());
    assertThat(receive().opcode()).isEqualTo(Opcode.READY);
  }

  static List<List<ByteBuffer>> rows(Frame answer) {
    return List.copyOf(MessageCodec.decode(answer, Rows.class).getData());
  }

  /** Sends a statement on stream 1, and returns the next frame. */
  Frame call(String cql) throws IOException {
    send(1, new Query(cql));
    return receive();
  }

  void send(int stream, Message request) throws IOException {
    byte[] body = MessageCodec.encode(VERSION, request).body();
    ByteBuffer frame = ByteBuffer.allocate(Frame.HEADER_BYTES + body.length);
    frame.put((byte) VERSION).put((byte) 0).putShort((short) stream).put((byte) request.opcode);
    socket.getOutputStream().write(frame.putInt(body.length).put(body).array());
  }

  Frame receive() throws IOException {
    return new Frame(
        in.readUnsignedByte(),
        in.readUnsignedByte(),
        in.readShort(),
        in.readUnsignedByte(),
        in.readNBytes(in.readInt()));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
