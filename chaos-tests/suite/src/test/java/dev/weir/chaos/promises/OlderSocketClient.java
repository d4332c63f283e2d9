package dev.weir.chaos.promises;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A minimal client that follows docs/chat/protocol.md. It names no extension in HELLO, and knows
 * only the frames Welcome and Page.
 */
final class OlderSocketClient implements AutoCloseable {

  private static final int HELLO = 1;
  private static final int HISTORY = 16;
  private static final int WELCOME = 129;
  private static final int PAGE = 144;

  /** Version, type, request id and clock; the length of the extensions follows. */
  private static final int REPLY_HEAD = 18;

  /** Longer than the deadline of each request. */
  private static final int SILENCE_MILLIS = 6_000;

  /** A page's request id, and the bytes after the frame's header. */
  record Page(long request, ByteBuffer body) {}

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;

  /** Connects and sends HELLO. */
  OlderSocketClient(String host, int port) throws IOException {
    socket = new Socket(host, port);
    socket.setSoTimeout(SILENCE_MILLIS);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(socket.getOutputStream());
    byte[] name = "by hand".getBytes(StandardCharsets.US_ASCII);
    ByteBuffer body = ByteBuffer.allocate(10 + name.length);
    body.put((byte) 1).put((byte) 1).putInt(0).putInt(name.length).put(name);
    ask(HELLO, 1, body);
    reply(WELCOME);
  }

  /** Asks for the newest messages of a channel. */
  void askNewest(long request, long channel, int limit) throws IOException {
    ask(HISTORY, request, ByteBuffer.allocate(13).putLong(channel).putInt(limit).put((byte) 0));
  }

  private void ask(int type, long request, ByteBuffer body) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(21 + body.position());
    frame.putInt(frame.capacity() - 4).put((byte) 1).put((byte) type).putLong(request);
    frame.putInt(5_000).put((byte) 1).putShort((short) 0).put(body.flip());
    out.write(frame.array());
  }

  /**
   * Waits for the next answer.
   *
   * @throws IOException if it is no page, or if none comes
   */
  Page page() throws IOException {
    ByteBuffer reply = reply(PAGE);
    int extensions = reply.getShort(REPLY_HEAD);
    int start = REPLY_HEAD + 2 + extensions;
    return new Page(reply.getLong(2), reply.slice(start, reply.capacity() - start));
  }

  private ByteBuffer reply(int expected) throws IOException {
    ByteBuffer reply = ByteBuffer.wrap(in.readNBytes(in.readInt()));
    int type = Byte.toUnsignedInt(reply.get(1));
    if (type != expected) {
      throw new IOException("a frame of type %d instead of %d".formatted(type, expected));
    }
    return reply;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
