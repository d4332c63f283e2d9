package dev.weir.node.cql.protocol;

import com.datastax.oss.protocol.internal.ProtocolConstants.ConsistencyLevel;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A QUERY or EXECUTE frame, with the positions of its parameters. */
public final class StatementFrame {
  private static final int VALUES = 0x01;
  private static final int SKIP_METADATA = 0x02;
  private static final int PAGE_SIZE = 0x04;
  private static final int PAGING_STATE = 0x08;
  static final int SERIAL_CONSISTENCY = 0x10;
  static final int TIMESTAMP = 0x20;
  private static final int NAMED_VALUES = 0x40;
  private static final int UNKNOWN_FLAGS = 0x80;

  /** Bounds memory that {@code cql.buffer} does not count. */
  private static final int MAX_KEPT_VALUES = 16;

  /**
   * A bound value.
   *
   * @param name empty if the values are positional
   * @param bytes empty if the value is null or unset
   * @param isUnset whether the statement leaves the value's column alone
   */
  public record Value(String name, ByteBuffer bytes, boolean isUnset) {
    private static final int UNSET_LENGTH = -2;

    static Value read(String name, BodyReader reader) {
      int length = reader.readInt();
      return new Value(name, reader.read(Math.max(0, length)), length == UNSET_LENGTH);
    }
  }

  private final Frame frame;
  private final int consistency;
  private final int flagsAt;
  private final int flags;

  /** Null if there are too many to keep. */
  private final @Nullable List<Value> values;

  private final int timestampAt;

  /**
   * Parses a frame.
   *
   * @throws MalformedFrameException if the body is truncated
   */
  public StatementFrame(Frame frame) {
    this.frame = frame;
    BodyReader reader = frame.message();
    reader.skip(frame.opcode() == Opcode.QUERY ? reader.readInt() : reader.readShort());
    consistency = reader.readShort();
    flagsAt = reader.position();
    flags = reader.readByte();
    List<Value> all = readValues(reader, flags);
    values = all.size() <= MAX_KEPT_VALUES ? all : null;
    timestampAt = skipParameters(reader, flags & ~VALUES);
  }

  /**
   * Skips the parameters of version 4 that follow the flags, and returns the timestamp's position.
   */
  static int skipParameters(BodyReader reader, int flags) {
    var _ = readValues(reader, flags);
    reader.skip((flags & PAGE_SIZE) != 0 ? Integer.BYTES : 0);
    if ((flags & PAGING_STATE) != 0) {
      reader.readValue();
    }
    reader.skip((flags & SERIAL_CONSISTENCY) != 0 ? Short.BYTES : 0);
    int timestampAt = reader.position();
    reader.skip((flags & TIMESTAMP) != 0 ? Long.BYTES : 0);
    return timestampAt;
  }

  /** Returns the statement id of an EXECUTE frame. */
  public static ByteBuffer preparedId(Frame execute) {
    BodyReader reader = execute.message();
    return reader.read(reader.readShort());
  }

  public Frame frame() {
    return frame;
  }

  int flagsAt() {
    return flagsAt;
  }

  int timestampAt() {
    return timestampAt;
  }

  /** Whether the request continues an earlier one. Only that one's database knows the position. */
  public boolean hasPagingState() {
    return has(PAGING_STATE);
  }

  public List<Value> values() {

    return values != null
        ? values
        : readValues(new BodyReader(frame.body()).at(flagsAt + 1), flags);
  }

  /**
   * False for SERIAL reads, the database's tracing, custom payloads other than a trace, and
   * parameters that this class does not know.
   */
  public boolean allowsCoalescing() {
    return frame.isPlain()
        && consistency != ConsistencyLevel.SERIAL
        && consistency != ConsistencyLevel.LOCAL_SERIAL
        && !has(UNKNOWN_FLAGS)
        && timestampAt + timestampBytes() == frame.body().length
        // The databases refuse this timestamp, which the key of a read leaves out.
        && !(has(TIMESTAMP)
            && ByteBuffer.wrap(frame.body()).getLong(timestampAt) == Long.MIN_VALUE);
  }

  /**
   * Returns the body without the trace and the default timestamp, which change no read's answer.
   */
  public byte[] comparedBytes() {
    int start = frame.message().position();
    byte[] bytes = Arrays.copyOfRange(frame.body(), start, timestampAt);
    bytes[flagsAt - start] = (byte) (flags & ~TIMESTAMP);
    return bytes;
  }

  /** Returns the same request, asking for the column definitions in the answer. */
  public StatementFrame withMetadata() {
    if (!has(SKIP_METADATA)) {
      return this;
    }
    byte[] bytes = frame.body().clone();
    bytes[flagsAt] = (byte) (flags & ~SKIP_METADATA);
    return new StatementFrame(frame.withBody(bytes));
  }

  private static List<Value> readValues(BodyReader reader, int flags) {
    return (flags & VALUES) == 0 ? List.of() : new BoundValues(reader, (flags & NAMED_VALUES) != 0);
  }

  private int timestampBytes() {
    return has(TIMESTAMP) ? Long.BYTES : 0;
  }

  private boolean has(int flag) {
    return (flags & flag) != 0;
  }
}
