package dev.weir.test.cassandra;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/** Runs one statement over version 4 of the native protocol, so that the kit needs no driver. */
final class CqlStatement {
  private static final int VERSION = 4;
  private static final int ERROR = 0;
  private static final int STARTUP = 1;
  private static final int QUERY = 7;
  private static final int CONSISTENCY_ONE = 1;
  private static final int TIMEOUT_MILLIS = 120_000;

  private CqlStatement() {}

  static void execute(InetSocketAddress address, String cql) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      var bytes = new ByteArrayOutputStream();
      var body = new DataOutputStream(bytes);
      body.writeShort(1); // One option.
      body.writeUTF("CQL_VERSION");
      body.writeUTF("3.0.0");
      exchange(socket, STARTUP, bytes.toByteArray());

      bytes.reset();
      byte[] text = cql.getBytes(UTF_8);
      body.writeInt(text.length);
      body.write(text);
      body.writeShort(CONSISTENCY_ONE);
      body.writeByte(0); // No flags.
      exchange(socket, QUERY, bytes.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cassandra at %s failed to run %s: %s".formatted(address, cql, e), e);
    }
  }

  private static void exchange(Socket socket, int opcode, byte[] body) throws IOException {
    var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.write(new byte[] {VERSION, 0, 0, 0, (byte) opcode}); // No flags, stream 0.
    out.writeInt(body.length);
    out.write(body);
    out.flush();

    var in = new DataInputStream(socket.getInputStream());
    in.skipNBytes(4);
    int answer = in.readByte();
    int length = in.readInt();
    if (answer == ERROR) {
      throw new IOException("error 0x%04x, %s".formatted(in.readInt(), in.readUTF()));
    }
    in.skipNBytes(length);
  }
}
