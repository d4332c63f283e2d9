package dev.weir.node.training;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.datastax.oss.protocol.internal.ProtocolConstants.DataType;
import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import dev.weir.node.training.CqlSocket.Body;
import dev.weir.node.training.CqlSocket.Frame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/**
 * A CQL server with fixed answers: enough for a proxy to start, and to serve {@link TrainingLoad}.
 * A prepared statement's id is its text, so the server has no state.
 */
public final class StubDatabase {
  private static final int GLOBAL_TABLE = 1;
  private static final int NO_METADATA = 4;
  private static final int UUID_BYTES = 16;

  /** A column and its value in the only row. A collection's type includes its elements' types. */
  private record Cell(String name, Body value, List<Integer> type) {}

  private static final List<Cell> LOCAL =
      List.of(
          text("partitioner", "org.apache.cassandra.dht.Murmur3Partitioner"),
          text("cluster_name", "training"),
          text("data_center", "dc1"),
          text("rack", "rack1"),
          text("release_version", "3.11.0"), // Drivers speak version 4 to this release.
          cell("rpc_address", InetAddress.getLoopbackAddress().getAddress(), DataType.INET),
          cell("host_id", new byte[UUID_BYTES], DataType.UUID),
          cell("schema_version", new byte[UUID_BYTES], DataType.UUID),
          new Cell(
              "tokens",
              new Body().int32(1).longString("0"),
              List.of(DataType.SET, DataType.VARCHAR)));

  private static final List<Cell> KEYSPACE =
      List.of(
          text("keyspace_name", "training"),
          cell("durable_writes", new byte[] {1}, DataType.BOOLEAN),
          new Cell(
              "replication",
              new Body()
                  .int32(2)
                  .longString("class")
                  .longString("org.apache.cassandra.locator.NetworkTopologyStrategy")
                  .longString("dc1")
                  .longString("1"),
              List.of(DataType.MAP, DataType.VARCHAR, DataType.VARCHAR)));

  private static final List<Cell> KEY = List.of(cell("id", new byte[Integer.BYTES], DataType.INT));
  private static final List<Cell> CLOCK =
      List.of(cell("now", new byte[Long.BYTES], DataType.TIMESTAMP));
  private static final List<Cell> PAGE = List.of(text("content", "x".repeat(2_000)));

  private StubDatabase() {}

  /** Serves on loopback until the process exits, and returns the port. */
  public static int start() throws IOException {
    var server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().start(() -> accept(server));
    return server.getLocalPort();
  }

  private static void accept(ServerSocket server) {
    try (server) {
      while (true) {
        Socket socket = server.accept();
        Thread.ofPlatform().daemon().start(() -> serve(socket));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void serve(Socket socket) {
    try (var proxy = new CqlSocket(socket)) {
      while (true) {
        Frame request = proxy.read();
        Body body = new Body();
        int opcode = answer(request, body);
        proxy.write(CqlSocket.RESPONSE, request.stream(), opcode, body);
      }
    } catch (IOException _) {
      // The proxy has closed the connection.
    }
  }

  /** Writes the answer's body, and returns its opcode. */
  private static int answer(Frame request, Body body) {
    if (request.version() != CqlSocket.REQUEST) {
      body.int32(ErrorCode.PROTOCOL_ERROR).string("Invalid or unsupported protocol version");
      return Opcode.ERROR;
    }
    String text = new String(request.body(), ISO_8859_1);
    return switch (request.opcode()) {
      case Opcode.OPTIONS -> {
        body.int16(1).string("CQL_VERSION").int16(1).string("3.0.0");
        yield Opcode.SUPPORTED;
      }
      case Opcode.PREPARE -> {
        prepared(text.substring(Integer.BYTES), body);
        yield Opcode.RESULT;
      }
      case Opcode.QUERY, Opcode.EXECUTE -> {
        result(text, request.opcode() == Opcode.QUERY, body);
        yield Opcode.RESULT;
      }
      default -> Opcode.READY;
    };
  }

  private static void prepared(String statement, Body body) {
    body.int32(ResultKind.PREPARED).string(statement);
    if (statement.contains("?")) {
      // The one variable is the partition key.
      columns(KEY, body.int32(GLOBAL_TABLE).int32(1).int32(1).int16(0));
    } else {
      body.int32(0).int32(0).int32(0);
    }
    metadata(rowOf(statement), true, body);
  }

  private static void result(String statement, boolean withColumns, Body body) {
    if (!statement.contains("SELECT")) {
      body.int32(ResultKind.VOID);
      return;
    }
    List<Cell> row = rowOf(statement);
    metadata(row, withColumns, body.int32(ResultKind.ROWS));
    body.int32(row.isEmpty() ? 0 : 1);
    row.forEach(cell -> body.bytes(cell.value().toByteArray()));
  }

  private static List<Cell> rowOf(String statement) {
    if (statement.contains("FROM training.")) {
      return PAGE;
    }
    if (statement.contains("now()")) {
      return CLOCK;
    }
    if (statement.contains("FROM system.local")) {
      return LOCAL;
    }
    return statement.contains("FROM system_schema.keyspaces") ? KEYSPACE : List.of();
  }

  private static void metadata(List<Cell> row, boolean withColumns, Body body) {
    body.int32(withColumns ? GLOBAL_TABLE : NO_METADATA).int32(row.size());
    if (withColumns) {
      columns(row, body);
    }
  }

  private static void columns(List<Cell> row, Body body) {
    body.string("training").string("pages");
    for (Cell cell : row) {
      body.string(cell.name());
      cell.type().forEach(body::int16);
    }
  }

  private static Cell text(String name, String value) {
    return cell(name, value.getBytes(ISO_8859_1), DataType.VARCHAR);
  }

  private static Cell cell(String name, byte[] value, int type) {
    return new Cell(name, new Body().raw(value), List.of(type));
  }
}
