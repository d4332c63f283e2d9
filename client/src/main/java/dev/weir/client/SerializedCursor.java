package dev.weir.client;

import dev.weir.client.Rescan.Lookback;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32;

/**
 * A {@link CursorState} as a string, so that another process can go on following the channel. The
 * string is unpadded base64url of:
 *
 * <pre>
 *   version u8 · channel i64 · position i64
 *   for the short and the long rescan:  from i64 · resume i64 · due i64
 *   for each digest, in order:          first i64 · last i64 · count u16 · hash i64
 *   CRC-32 of the above u32
 * </pre>
 */
final class SerializedCursor {

  private static final byte VERSION = 1;
  private static final int HEADER = 1 + 8 * Long.BYTES;
  private static final int DIGEST = 3 * Long.BYTES + Short.BYTES;

  private SerializedCursor() {}

  static String format(CursorState state) {
    List<Long> gaps =
        state.rescans().stream()
            .filter(rescan -> rescan.resume() > rescan.from())
            .map(Rescan::resume)
            .toList();
    List<IdDigest> digests =
        IdDigest.pack(state.digests(), state.delivered().above(state.lowest()), gaps);
    ByteBuffer bytes = ByteBuffer.allocate(HEADER + digests.size() * DIGEST + Integer.BYTES);
    bytes.put(VERSION).putLong(state.channel().value()).putLong(state.position());
    for (Rescan rescan : state.rescans()) {
      bytes.putLong(rescan.from()).putLong(rescan.resume()).putLong(rescan.dueMillis());
    }
    for (IdDigest digest : digests) {
      bytes.putLong(digest.first()).putLong(digest.last());
      bytes.putShort((short) digest.count()).putLong(digest.hash());
    }
    bytes.putInt(checksumBefore(bytes));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static int checksumBefore(ByteBuffer bytes) {
    var checksum = new CRC32();
    checksum.update(bytes.duplicate().flip());
    return (int) checksum.getValue();
  }

  /**
   * Parses the result of {@link #format}.
   *
   * @throws WeirException INVALID_ARGUMENT for any other text
   */
  static CursorState parse(String text) {
    try {
      return read(ByteBuffer.wrap(Base64.getUrlDecoder().decode(text)));
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw invalid("it is truncated or corrupt");
    }
  }

  private static CursorState read(ByteBuffer bytes) {
    byte version = bytes.get();
    if (version != VERSION) {
      throw invalid("it has version %d, this client supports %d".formatted(version, VERSION));
    }
    var channel = new ChannelId(bytes.getLong());
    long position = bytes.getLong();
    List<Rescan> rescans = new ArrayList<>();
    for (Lookback lookback : Lookback.values()) {
      rescans.add(new Rescan(lookback, bytes.getLong(), bytes.getLong(), bytes.getLong()));
    }
    List<IdDigest> digests = new ArrayList<>();
    while (bytes.remaining() > Integer.BYTES) {
      digests.add(
          new IdDigest(bytes.getLong(), bytes.getLong(), bytes.getShort(), bytes.getLong()));
    }
    if (checksumBefore(bytes) != bytes.getInt()) {
      throw invalid("it is truncated or corrupt");
    }
    return new CursorState(channel, position, DeliveredIds.NONE, digests, rescans);
  }

  private static WeirException invalid(String why) {
    return WeirException.invalid(
        "the cursor is invalid: %s; pass the result of Slice.token() unchanged".formatted(why));
  }
}
