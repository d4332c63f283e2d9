package dev.weir.client.protocol;

import dev.weir.messages.ErrorCode;

/**
 * Parses a header's extension block, which lets newer versions add fields without a new layout.
 * Receivers skip unknown optional entries.
 */
final class HeaderExtensions {

  /** The maximum size of a block. */
  static final int MAX_BYTES = 4 << 10;

  /** A receiver must reject a request with an unknown tag of this value or higher. */
  static final int FIRST_MUST_UNDERSTAND = 128;

  /** The size of an entry's tag and length. */
  static final int ENTRY_BYTES = 1 + 2;

  private static final int NOTHING = -1;

  /** Reads the entries of one kind of block. */
  interface Reader {

    /** Reads the whole entry and returns true, or reads nothing and returns false. */
    boolean readEntry(int tag, int length, FieldSource source);
  }

  private HeaderExtensions() {}

  /** Reads a length-prefixed block. */
  static void read(FieldSource source, Reader reader) {
    int size = source.u16();
    if (size > MAX_BYTES) {
      throw source.malformed("%d bytes of extensions, at most %d".formatted(size, MAX_BYTES));
    }
    int end = source.remaining() - size;
    int notUnderstood = NOTHING;
    while (source.remaining() > end) {
      int tag = source.u8();
      int length = source.u16();
      int entryEnd = source.remaining() - length;
      if (!reader.readEntry(tag, length, source)) {
        source.skip(length);
        if (tag >= FIRST_MUST_UNDERSTAND) {
          notUnderstood = tag;
        }
      }
      if (source.remaining() != entryEnd) {
        throw source.malformed(
            "extension %d does not have its declared %d bytes".formatted(tag, length));
      }
    }
    if (source.remaining() != end) {
      throw source.malformed("an extension exceeds its block of %d bytes".formatted(size));
    }
    if (notUnderstood != NOTHING) {
      throw source.refused(
          ErrorCode.UNKNOWN_OPERATION,
          "extension %d must be understood and is not known to this version"
              .formatted(notUnderstood));
    }
  }
}
