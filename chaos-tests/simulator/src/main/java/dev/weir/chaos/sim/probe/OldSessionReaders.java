package dev.weir.chaos.sim.probe;

import dev.weir.chaos.checker.evidence.CoalescedReads;
import dev.weir.chaos.checker.evidence.Observations;
import dev.weir.chaos.checker.evidence.Period;
import dev.weir.chaos.sim.cluster.SimClient;
import dev.weir.chaos.sim.cluster.SimCluster;
import dev.weir.client.Session;
import dev.weir.messages.Explanation;
import dev.weir.messages.Explanation.Role;
import dev.weir.messages.History;
import dev.weir.messages.Page;
import dev.weir.messages.Served;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/**
 * Checks that old sessions do not prevent coalescing (invariant I22). Readers restore sessions from
 * cookies, which are full of session tokens from many node restarts. They then read one idle
 * channel simultaneously.
 */
final class OldSessionReaders extends Probe {

  private static final int READERS = 6;
  private static final int TOKENS = 16;
  private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);
  private static final int TOKEN_BYTES = 1 + 2 * Long.BYTES;
  private static final int PAGE = 20;

  private final SimClient site;
  private final ChannelId channel;
  private final String[] cookies = new String[READERS];
  private Period quiet = new Period(0, 0);
  private long reads;
  private long shared;

  OldSessionReaders(SimCluster cluster) {
    super(cluster, "old sessions");
    this.site = client();
    this.channel = anyChannel();
    for (int reader = 0; reader < READERS; reader++) {
      cookies[reader] = ofMonths(TimeUnit.MILLISECONDS.toMicros(millis(site.host())));
    }
  }

  /**
   * Builds a day-old session string in the first release's format: 16 tokens and the overflow flag.
   * See docs/chat/protocol.md.
   */
  private String ofMonths(long nowMicros) {
    ByteBuffer bytes = ByteBuffer.allocate(2 + Long.BYTES + TOKENS * TOKEN_BYTES);
    bytes.put((byte) 2).put((byte) 1).putLong(nowMicros - DAY_MICROS);
    for (int day = TOKENS; day > 0; day--) {
      bytes.put((byte) region).putLong(random.nextLong()).putLong(nowMicros - day * DAY_MICROS);
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  @Override
  void start(Period quietTime) {
    quiet = quietTime;
    later(1_000, 3_000, this::visit);
  }

  private void visit() {
    for (int reader = 0; reader < READERS; reader++) {
      read(reader);
    }
    if (nanos() >= quiet.fromNanos()) {
      later(1_000, 2_000, this::visit);
    } else {
      at(Math.min(quiet.fromNanos(), nanos() + TimeUnit.SECONDS.toNanos(8)), this::visit);
    }
  }

  private void read(int reader) {
    Session session = site.client().session(cookies[reader]);
    boolean counts = quiet.contains(nanos());
    whenDone(
        session.handle(new History(channel, Slice.newest(), PAGE), site.client().call().explain()),
        served -> {
          cookies[reader] = session.token();
          if (counts) {
            count(served);
          }
        },
        _ -> {});
  }

  private void count(Served<Page> served) {
    reads++;
    boolean had =
        served.receipt().explanation().stream()
            .flatMap(how -> how.steps().stream())
            .map(Explanation.Step::role)
            .anyMatch(role -> role == Role.FOLLOWED || role == Role.SHARED);
    shared += had ? 1 : 0;
  }

  @Override
  void report(Observations observations) {
    observations.add(new CoalescedReads("readers with old sessions", reads, shared));
  }
}
