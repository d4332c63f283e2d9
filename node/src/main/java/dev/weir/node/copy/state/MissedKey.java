package dev.weir.node.copy.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Rows that the target may lack.
 *
 * @param values the partition key and any leading clustering columns
 * @param sinceMillis when they were missed; in the future while the source may still apply a write
 * @param dueMillis the earliest time of the next repair
 * @param tries the repairs that failed
 */
public record MissedKey(
    String table, List<ByteBuffer> values, long sinceMillis, long dueMillis, int tries) {

  private static final int FIXED_BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

  /** Returns a key that no repair has tried. */
  public static MissedKey of(String table, List<ByteBuffer> values, long sinceMillis) {
    return new MissedKey(table, values, sinceMillis, sinceMillis, 0);
  }

  /** Returns the encoded size. Table names are ASCII. */
  public int bytes() {
    int bytes = FIXED_BYTES + table.length();
    for (ByteBuffer value : values) {
      bytes += Integer.BYTES + value.remaining();
    }
    return bytes;
  }

  static ByteBuffer encode(List<MissedKey> keys) {
    ByteBuffer out = ByteBuffer.allocate(keys.stream().mapToInt(MissedKey::bytes).sum());
    for (MissedKey key : keys) {
      out.putLong(key.sinceMillis).putLong(key.dueMillis).putInt(key.tries);
      put(out, UTF_8.encode(key.table));
      out.putInt(key.values.size());
      key.values.forEach(value -> put(out, value));
    }
    return out.flip();
  }

  private static void put(ByteBuffer out, ByteBuffer value) {
    out.putInt(value.remaining()).put(value.duplicate());
  }

  static List<MissedKey> decode(ByteBuffer encoded) {
    ByteBuffer in = encoded.duplicate();
    List<MissedKey> keys = new ArrayList<>();
    while (in.hasRemaining()) {
      long since = in.getLong();
      long due = in.getLong();
      int tries = in.getInt();
      String table = UTF_8.decode(take(in)).toString();
      List<ByteBuffer> values = new ArrayList<>();
      for (int left = in.getInt(); left > 0; left--) {
        values.add(take(in));
      }
      keys.add(new MissedKey(table, List.copyOf(values), since, due, tries));
    }
    return keys;
  }

  private static ByteBuffer take(ByteBuffer in) {
    int length = in.getInt();
    ByteBuffer value = in.slice(in.position(), length);
    in.position(in.position() + length);
    return value;
  }
}
