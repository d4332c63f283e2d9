package dev.weir.node.cql.protocol;

import io.netty.buffer.ByteBuf;

/**
 * A frame as one connection sends it. Coalesced reads use one answer body, but protocol version 5
 * needs different metadata at its start. The connection sends {@code head} in place of those bytes,
 * so the translation copies no rows.
 *
 * @param replaced how many bytes of the body the head stands for
 */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
record OutgoingFrame(int versionByte, Frame frame, byte[] head, int replaced) {
  private static final byte[] NO_HEAD = {};

  static OutgoingFrame of(int versionByte, Frame frame) {
    return new OutgoingFrame(versionByte, frame, NO_HEAD, 0);
  }

  /** The size with the header. */
  int length() {
    return Frame.HEADER_BYTES + head.length + frame.body().length - replaced;
  }

  /** Writes the bytes from {@code start} up to {@code end}. Neither lies within the header. */
  void writeTo(ByteBuf chunk, int stream, int start, int end) {
    if (start == 0) {
      chunk.writeInt((((versionByte << Byte.SIZE) | frame.flags()) << Short.SIZE) | (char) stream);
      chunk.writeByte(frame.opcode()).writeInt(length() - Frame.HEADER_BYTES);
    }
    int from = Math.max(0, start - Frame.HEADER_BYTES);
    int to = end - Frame.HEADER_BYTES;
    int headEnd = Math.clamp(head.length, from, to);
    if (from < headEnd) {
      chunk.writeBytes(head, from, headEnd - from);
    }
    if (headEnd < to) {
      chunk.writeBytes(frame.body(), replaced + headEnd - head.length, to - headEnd);
    }
  }
}
