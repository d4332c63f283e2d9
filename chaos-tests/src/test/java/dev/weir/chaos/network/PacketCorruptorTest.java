package dev.weir.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The checksum stays valid whichever bit is flipped. */
class PacketCorruptorTest {

  private static final int IP_HEADER = 20;
  private static final int TCP_HEADER = 32;
  private static final int CHECKSUM = IP_HEADER + 16;

  @Test
  void flippedBit_fitsItsChecksum() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 2_000; i++) {
      ByteBuffer packet = segment(random, 1 + random.nextInt(50));
      ByteBuffer before = ByteBuffer.allocate(packet.capacity()).put(packet.duplicate());
      assertThat(PacketCorruptor.flipBit(packet, random)).isTrue();
      int bits = 0;
      for (int at = IP_HEADER + TCP_HEADER; at < packet.limit(); at++) {
        bits += Integer.bitCount((packet.get(at) ^ before.get(at)) & 0xff);
      }
      assertThat(bits).isEqualTo(1);
      assertThat(sum(packet)).isEqualTo(0xffff);
    }
  }

  @Test
  void emptySegment_isLeftAlone() {
    SplittableRandom random = new SplittableRandom(1);
    ByteBuffer packet = segment(random, 0);
    assertThat(PacketCorruptor.flipBit(packet, random)).isFalse();
    assertThat(sum(packet)).isEqualTo(0xffff);
  }

  /**
   * Builds a TCP segment with options. Omits the pseudo header, which a bit flip does not change.
   */
  private static ByteBuffer segment(SplittableRandom random, int payload) {
    byte[] bytes = new byte[IP_HEADER + TCP_HEADER + payload];
    random.nextBytes(bytes);
    ByteBuffer packet = ByteBuffer.wrap(bytes);
    packet
        .put(0, (byte) 0x45)
        .putShort(6, (short) 0)
        .put(9, (byte) 6)
        .put(IP_HEADER + 12, (byte) 0x80);
    packet.putShort(CHECKSUM, (short) 0);
    packet.putShort(CHECKSUM, (short) ~sum(packet));
    return packet;
  }

  private static int sum(ByteBuffer packet) {
    int sum = 0;
    for (int at = IP_HEADER; at < packet.limit(); at++) {
      sum += (packet.get(at) & 0xff) << (at % 2 == 0 ? 8 : 0);
    }
    while (sum > 0xffff) {
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return sum;
  }
}
