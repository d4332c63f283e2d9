package dev.weir.chaos.network;

import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/** Corrupts the TCP or UDP payload of an IPv4 packet. */
final class PacketCorruptor {

  private static final int FRAGMENT = 6;
  private static final int FRAGMENT_OFFSET = 0x1fff;
  private static final int PROTOCOL = 9;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int TCP_CHECKSUM = 16;
  private static final int UDP_CHECKSUM = 6;
  private static final int UDP_HEADER = 8;
  private static final int TCP_OFFSET = 12;
  private static final int TCP_SMALLEST = 20;

  private PacketCorruptor() {}

  /**
   * Flips one bit and fixes the checksum, like faulty memory in a switch.
   *
   * @param packet a whole packet, from 0 to its limit
   * @return false if the packet is unchanged, because it has no payload or is a later fragment
   */
  static boolean flipBit(ByteBuffer packet, RandomGenerator random) {
    int transport = (packet.get(0) & 0xf) * 4;
    int protocol = packet.get(PROTOCOL);
    boolean isRest = (packet.getShort(FRAGMENT) & FRAGMENT_OFFSET) != 0;
    if (isRest || packet.limit() < transport + (protocol == TCP ? TCP_SMALLEST : UDP_HEADER)) {
      return false;
    }
    return switch (protocol) {
      case TCP -> {
        int header = (packet.get(transport + TCP_OFFSET) >> 4 & 0xf) * 4;
        yield flip(packet, transport + header, transport + TCP_CHECKSUM, random);
      }
      case UDP -> flip(packet, transport + UDP_HEADER, transport + UDP_CHECKSUM, random);
      default -> false;
    };
  }

  private static boolean flip(
      ByteBuffer packet, int payload, int checksum, RandomGenerator random) {
    if (packet.limit() <= payload) {
      return false;
    }
    int place = random.nextInt(payload, packet.limit());
    int bit = 1 << random.nextInt(Byte.SIZE);
    int before = packet.get(place) & 0xff;
    packet.put(place, (byte) (before ^ bit));
    // Header lengths are even, so an even offset is the high byte of a checksum word.
    int shift = place % 2 == 0 ? Byte.SIZE : 0;
    int sum = packet.getShort(checksum) & 0xffff;
    if (sum != 0) {
      packet.putShort(checksum, changed(sum, before << shift, (before ^ bit) << shift));
    }
    return true;
  }

  /** Updates a checksum incrementally for one changed word (RFC 1624). */
  private static short changed(int sum, int before, int after) {
    int negated = (~sum & 0xffff) + (~before & 0xffff) + after;
    negated = (negated & 0xffff) + (negated >>> 16);
    negated = (negated & 0xffff) + (negated >>> 16);
    return (short) ~negated;
  }
}
