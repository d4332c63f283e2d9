package dev.weir.chaos.network;

import dev.weir.messages.Ticker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;

/**
 * Applies link conditions to the packets from one host to another, and counts the faults. One
 * thread transmits; any thread may change the conditions or read the counts.
 */
final class Lane {

  /** Maximum queueing delay on a bandwidth-limited link, like a router's buffer. */
  private static final long BUFFER_NANOS = Duration.ofMillis(200).toNanos();

  private static final long HELD_BACK_NANOS = Duration.ofMillis(10).toNanos();
  private static final double SECOND_NANOS = 1e9;

  private final Port receiver;
  private final RandomGenerator random;
  private final Ticker ticker;
  private final LongAdder packets = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final Map<Mishap, LongAdder> mishaps = new ConcurrentHashMap<>();
  private volatile Link link = Link.PERFECT;

  /** When a bandwidth-limited link finishes sending its queued bytes. */
  private long free;

  /** Arrival time of the latest in-order packet. */
  private long last;

  Lane(Port receiver, RandomGenerator random, Ticker ticker) {
    this.receiver = receiver;
    this.random = random;
    this.ticker = ticker;
    this.free = ticker.nanos();
    this.last = free;
  }

  Link link() {
    return link;
  }

  void become(Link next) {
    link = next;
  }

  Traffic traffic() {
    Map<Mishap, Long> counts = new HashMap<>();
    mishaps.forEach((mishap, count) -> counts.put(mishap, count.sum()));
    return new Traffic(packets.sum(), bytes.sum(), counts);
  }

  /** Transmits a packet. The buffer may be modified but is not retained. */
  void carry(ByteBuffer packet) {
    Link now = link;
    packets.increment();
    bytes.add(packet.remaining());
    if (now.cut()) {
      count(Mishap.CUT);
      return;
    }
    if (happens(now.loss())) {
      count(Mishap.LOST);
      return;
    }
    if (happens(now.corrupt()) && Payload.flipBit(packet, random)) {
      count(Mishap.CORRUPTED);
    }
    send(now, packet);
    if (happens(now.duplicates())) {
      count(Mishap.DUPLICATED);
      send(now, packet);
    }
  }

  private void send(Link now, ByteBuffer packet) {
    long time = ticker.nanos();
    long left = time;
    if (now.bytesPerSecond() > 0) {
      left = later(time, free);
      if (left - time > BUFFER_NANOS) {
        count(Mishap.OVERFLOWED);
        return;
      }
      left += (long) (packet.remaining() * SECOND_NANOS / now.bytesPerSecond());
      free = left;
    }
    long due = left + now.latency().toNanos() + upTo(now.jitter().toNanos());
    if (happens(now.reordered())) {
      count(Mishap.REORDERED);
      due += upTo(HELD_BACK_NANOS);
    } else {
      due = later(due, last);
      last = due;
    }
    if (due - time <= 0) {
      receiver.deliver(packet);
    } else {
      count(
          receiver.deliverLater(new Late(this, packet, due, ticker))
              ? Mishap.DELAYED
              : Mishap.OVERFLOWED);
    }
  }

  /** Delivers a delayed packet, unless the link has been cut meanwhile. */
  void arrive(ByteBuffer packet) {
    if (link.cut()) {
      count(Mishap.CUT);
    } else {
      receiver.deliver(packet);
    }
  }

  private void count(Mishap mishap) {
    mishaps.computeIfAbsent(mishap, _ -> new LongAdder()).increment();
  }

  private boolean happens(double share) {
    return share > 0 && random.nextDouble() < share;
  }

  private long upTo(long nanos) {
    return nanos == 0 ? 0 : random.nextLong(nanos);
  }

  private static long later(long one, long other) {
    return one - other >= 0 ? one : other;
  }
}
