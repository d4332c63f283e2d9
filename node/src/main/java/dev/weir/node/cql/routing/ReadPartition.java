package dev.weir.node.cql.routing;

import com.datastax.oss.protocol.internal.ProtocolConstants.DataType;
import com.datastax.oss.protocol.internal.response.result.ColumnSpec;
import dev.weir.node.cql.protocol.StatementFrame;
import dev.weir.node.cql.statements.Fingerprint;
import dev.weir.node.cql.statements.Statement;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The partition of a coalescable read, in reused memory. Every read pays for this, and few are ever
 * named in a report. Not thread-safe.
 */
public final class ReadPartition {
  private static final int MAX_VALUES = 8;

  /** 2^64 divided by the golden ratio. */
  private static final long MIXER = 0x9e3779b97f4a7c15L;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private String table = "";

  /** Empty if the values are the partition key. */
  private String text = "";

  /** Each value's type, length and first bytes. */
  private ByteBuffer values = ByteBuffer.allocate(0);

  /**
   * Returns a hash of 64 bits, which stands for the partition's {@link #name}.
   *
   * @param variables the partition key's variables; empty if unknown
   */
  public static long hashOf(Statement statement, List<ColumnSpec> variables, StatementFrame read) {
    boolean bound = isKeyBound(variables, read);
    long hash = bound ? Fingerprint.idOf(statement.table()) : statement.hash();
    byte[] body = read.frame().body();
    for (int i = 0; i < (bound ? variables.size() : Math.min(read.valueCount(), MAX_VALUES)); i++) {
      int at = read.valueAt(bound ? variables.get(i).index : i);
      int end = at + Math.min(read.valueLength(at), PartitionKey.MAX_VALUE_BYTES);
      hash = mix(hash, end - at);
      for (; at <= end - Integer.BYTES; at += Integer.BYTES) {
        hash = mix(hash, (int) INTS.get(body, at));
      }
      for (; at < end; at++) {
        hash = mix(hash, body[at]);
      }
    }
    return hash * MIXER;
  }

  private static long mix(long before, int value) {
    return Long.rotateLeft((before ^ value) * MIXER, Integer.SIZE);
  }

  private static boolean isKeyBound(List<ColumnSpec> variables, StatementFrame read) {
    for (int i = 0; i < variables.size(); i++) {
      if (variables.get(i).index >= read.valueCount()) {
        return false;
      }
    }
    return !variables.isEmpty() && !read.hasNamedValues();
  }

  /** Copies what {@link #hashOf} hashes, so that no request stays in memory. */
  public void set(Statement statement, List<ColumnSpec> variables, StatementFrame read) {
    boolean bound = isKeyBound(variables, read);
    table = statement.table();
    text =
        bound
            ? ""
            : statement
                .text()
                .substring(0, Math.min(statement.text().length(), Statement.NAMED_TEXT));
    values.clear();
    for (int i = 0; i < (bound ? variables.size() : Math.min(read.valueCount(), MAX_VALUES)); i++) {
      int at = read.valueAt(bound ? variables.get(i).index : i);
      int length = Math.min(read.valueLength(at), PartitionKey.MAX_VALUE_BYTES);
      int needed = values.position() + 2 * Short.BYTES + length;
      if (needed > values.capacity()) {
        values = ByteBuffer.allocate(needed).put(values.flip());
      }
      values.putShort((short) (bound ? variables.get(i).type.id : DataType.BLOB));
      values.putShort((short) length).put(read.frame().body(), at, length);
    }
  }

  public PartitionKey name() {
    List<PartitionKey.Component> components = new ArrayList<>();
    for (ByteBuffer rest = values.duplicate().flip(); rest.hasRemaining(); ) {
      int type = rest.getShort();
      byte[] bytes = new byte[rest.getShort()];
      rest.get(bytes);
      components.add(new PartitionKey.Component(type, ByteBuffer.wrap(bytes)));
    }
    return new PartitionKey(table, text, components);
  }
}
