package dev.weir.node.copy.rows.read;

import static java.math.BigInteger.ONE;
import static java.math.BigInteger.ZERO;

import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.DataTypes;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the values of a clustering column in the database's order, to find values between two
 * others. {@link Slicer} cuts a partition at such values when a read of it fails. Several values
 * may share a position, but a greater value never has a lower one.
 *
 * @param lowest the first position that {@code valueAt} takes
 * @param highest the last one
 * @param valueAt returns a value that has exactly the given position
 */
record ValueScale(
    BigInteger lowest,
    BigInteger highest,
    Function<ByteBuffer, BigInteger> position,
    Function<BigInteger, ByteBuffer> valueAt) {

  /** Texts and blobs that agree in this many bytes share a position. */
  private static final int PREFIX_BYTES = 48;

  private static final int UUID_TIME_BITS = 60;
  private static final long NANOS_PER_DAY = Duration.ofDays(1).toNanos();

  private static final Map<DataType, ValueScale> SCALES =
      Map.ofEntries(
          Map.entry(DataTypes.TINYINT, signed(Byte.BYTES)),
          Map.entry(DataTypes.SMALLINT, signed(Short.BYTES)),
          Map.entry(DataTypes.INT, signed(Integer.BYTES)),
          Map.entry(DataTypes.BIGINT, signed(Long.BYTES)),
          Map.entry(DataTypes.VARINT, signed(Long.BYTES).withShortestForm()),
          Map.entry(DataTypes.TIMESTAMP, signed(Long.BYTES)),
          Map.entry(DataTypes.DATE, unsigned(Integer.BYTES, (1L << Integer.SIZE) - 1)),
          Map.entry(DataTypes.TIME, unsigned(Long.BYTES, NANOS_PER_DAY - 1)),
          Map.entry(DataTypes.UUID, uuids(0, 15)),
          Map.entry(DataTypes.TIMEUUID, uuids(1, 1)),
          // Cuts in a text are ASCII, because the database refuses invalid UTF-8.
          Map.entry(DataTypes.TEXT, strings(7)),
          Map.entry(DataTypes.ASCII, strings(7)),
          Map.entry(DataTypes.BLOB, strings(Byte.SIZE)));

  static Optional<ValueScale> of(DataType type) {
    return Optional.ofNullable(SCALES.get(type));
  }

  /** Returns fewer than {@code pieces} evenly spaced numbers strictly between two, ascending. */
  static List<BigInteger> cuts(BigInteger low, BigInteger high, int pieces) {
    BigInteger width = high.subtract(low);
    return IntStream.range(1, pieces)
        .mapToObj(i -> width.multiply(BigInteger.valueOf(i)).divide(BigInteger.valueOf(pieces)))
        .filter(offset -> offset.signum() > 0)
        .distinct()
        .map(low::add)
        .toList();
  }

  /** Returns ascending values strictly between two bounds; null is no bound. */
  List<ByteBuffer> between(@Nullable ByteBuffer above, @Nullable ByteBuffer below, int pieces) {
    BigInteger low = above == null ? lowest.subtract(ONE) : positionOf(above);
    BigInteger high = below == null ? highest.add(ONE) : positionOf(below);
    return cuts(low, high, pieces).stream().map(valueAt).toList();
  }

  /** Returns a value's position. The empty value, which most types allow, comes first. */
  private BigInteger positionOf(ByteBuffer value) {
    BigInteger beforeAll = lowest.subtract(ONE);
    return value.hasRemaining()
        ? position.apply(value).max(beforeAll).min(highest.add(ONE))
        : beforeAll;
  }

  private ValueScale withShortestForm() {
    return new ValueScale(lowest, highest, position, at -> ByteBuffer.wrap(at.toByteArray()));
  }

  private static ValueScale signed(int bytes) {
    BigInteger half = ONE.shiftLeft(bytes * Byte.SIZE - 1);
    return new ValueScale(
        half.negate(),
        half.subtract(ONE),
        value -> new BigInteger(array(value)),
        at -> lastBytes(at, bytes));
  }

  private static ValueScale unsigned(int bytes, long highest) {
    return new ValueScale(
        ZERO,
        BigInteger.valueOf(highest),
        value -> new BigInteger(1, array(value)),
        at -> lastBytes(at, bytes));
  }

  /** UUIDs sort by version. Version 1 then sorts by its time, and the others by their bytes. */
  private static ValueScale uuids(int firstVersion, int lastVersion) {
    return new ValueScale(
        BigInteger.valueOf(firstVersion).shiftLeft(UUID_TIME_BITS),
        BigInteger.valueOf(lastVersion + 1L).shiftLeft(UUID_TIME_BITS).subtract(ONE),
        ValueScale::uuidPosition,
        ValueScale::uuidAt);
  }

  private static BigInteger uuidPosition(ByteBuffer value) {
    long high = value.getLong(value.position());
    var uuid = new UUID(high, 0);
    long rest = uuid.version() == 1 ? uuid.timestamp() : ((high >>> 16) << 12) | (high & 0xFFF);
    return BigInteger.valueOf(uuid.version())
        .shiftLeft(UUID_TIME_BITS)
        .or(BigInteger.valueOf(rest));
  }

  private static ByteBuffer uuidAt(BigInteger position) {
    long version = position.shiftRight(UUID_TIME_BITS).longValueExact();
    long rest = position.longValue() & ((1L << UUID_TIME_BITS) - 1);
    long high =
        version == 1
            ? (rest << 32) | (((rest >>> 32) & 0xFFFF) << 16) | (rest >>> 48)
            : ((rest >>> 12) << 16) | (rest & 0xFFF);
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(0, high | (version << 12));
  }

  /** Reads the first bytes as the digits of a fraction. */
  private static ValueScale strings(int bitsPerDigit) {
    return new ValueScale(
        ONE,
        ONE.shiftLeft(bitsPerDigit * PREFIX_BYTES).subtract(ONE),
        value -> stringPosition(array(value), bitsPerDigit),
        at -> stringAt(at, bitsPerDigit));
  }

  private static BigInteger stringPosition(byte[] bytes, int bitsPerDigit) {
    int highestDigit = (1 << bitsPerDigit) - 1;
    BigInteger position = ZERO;
    boolean isBeyond = false;
    for (int i = 0; i < PREFIX_BYTES; i++) {
      int digit = i < bytes.length ? Byte.toUnsignedInt(bytes[i]) : 0;
      isBeyond |= digit > highestDigit;
      position =
          position.shiftLeft(bitsPerDigit).or(BigInteger.valueOf(isBeyond ? highestDigit : digit));
    }
    return position;
  }

  private static ByteBuffer stringAt(BigInteger position, int bitsPerDigit) {
    byte[] bytes = new byte[PREFIX_BYTES - position.getLowestSetBit() / bitsPerDigit];
    for (int i = 0; i < bytes.length; i++) {
      int digit = position.shiftRight((PREFIX_BYTES - 1 - i) * bitsPerDigit).intValue();
      bytes[i] = (byte) (digit & ((1 << bitsPerDigit) - 1));
    }
    return ByteBuffer.wrap(bytes);
  }

  private static ByteBuffer lastBytes(BigInteger number, int bytes) {
    return ByteBuffer.allocate(Long.BYTES)
        .putLong(0, number.longValue())
        .slice(Long.BYTES - bytes, bytes);
  }

  private static byte[] array(ByteBuffer value) {
    byte[] bytes = new byte[value.remaining()];
    value.get(value.position(), bytes);
    return bytes;
  }
}
