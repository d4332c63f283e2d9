package dev.weir.topology;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Identifies a channel, an ordered stream of messages. Any 64-bit value is valid, so an existing
 * system's ids can be used unchanged.
 */
public record ChannelId(long value) implements Comparable<ChannelId> {

  /**
   * Derives an id from a name, such as an IRC channel's. The id is the first eight bytes of the
   * SHA-256 of the UTF-8 name, big-endian, with the top two bits set to 01. It is thus at least
   * 2^62, which snowflake ids do not reach before 2049.
   */
  public static ChannelId ofName(String name) {
    return new ChannelId(stableId(name));
  }

  /** Derives a stable id from a channel's or author's name; see {@link #ofName}. */
  public static long stableId(String name) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
      return (ByteBuffer.wrap(digest).getLong() & (-1L >>> 2)) | (1L << 62);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /**
   * The placement hash: the SplitMix64 finaliser (Steele, Lea and Flood, 2014; Stafford's variant
   * 13). It is part of the protocol, so all clients must compute the same value.
   */
  public long hash() {
    long z = value;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  /**
   * The channel's percentile, 0 to 99. For clients and nodes, n percent of the channels means those
   * with a percentile below n. Uses other hash bits than range ownership, so those channels are
   * spread over all nodes.
   */
  public int place() {
    return (int) (((hash() & 0xFFFF_FFFFL) * 100) >>> 32);
  }

  @Override
  public int compareTo(ChannelId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
