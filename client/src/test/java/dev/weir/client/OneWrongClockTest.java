package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.MessageId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/**
 * One node's clock is five minutes ahead. If the client followed it, other nodes would reject its
 * writes for four minutes.
 */
class OneWrongClockTest {

  private static final long START = 1_700_000_000_000L;
  private static final Duration AHEAD = Duration.ofMinutes(5);
  private static final Duration REFUSED = Duration.ofMinutes(1);

  private long nowNanos;

  /** How far the client's machine is behind. */
  private Duration behind = Duration.ZERO;

  private final InstantSource wall =
      () -> Instant.ofEpochMilli(START).plusNanos(nowNanos).minus(behind);
  private final CorrectedWallClock corrected = new CorrectedWallClock(wall, () -> nowNanos);
  private final HybridClock clock = new HybridClock(corrected);
  private final ObservedClock seen = new ObservedClock(clock, corrected, () -> nowNanos);

  private void hear(Duration ahead, Reply reply) {
    seen.observe(new ResponseFrame(1, micros(ahead), reply));
  }

  private long micros(Duration ahead) {
    return START * 1_000 + nowNanos / 1_000 + ahead.toNanos() / 1_000;
  }

  private Duration lead() {
    return Duration.ofNanos((clock.nextMicros() - micros(Duration.ZERO)) * 1_000);
  }

  @Test
  void nodeThatIsAhead_isNotFollowed_whetherItIsMetFirstOrLast() {
    hear(AHEAD, new Reply.Pong());
    assertThat(lead()).isLessThan(REFUSED);
    hear(Duration.ZERO, new Reply.Pong());
    nowNanos += Duration.ofSeconds(30).toNanos();
    hear(AHEAD, new Reply.Pong());
    assertThat(lead()).isLessThan(REFUSED);
    assertThat(seen.seenMicros()).isLessThan(micros(REFUSED));
  }

  @Test
  void resumedSessions_doNotAddUpTheirLeads() {
    hear(Duration.ZERO, new Reply.Pong());

    seen.resumeFrom(micros(Duration.ofSeconds(50)));
    seen.resumeFrom(micros(Duration.ofSeconds(100)));

    assertThat(lead()).isBetween(Duration.ofSeconds(50), REFUSED);
  }

  @Test
  void nodeThatIsAhead_doesNotMoveAFollowersRescans() {
    hear(Duration.ZERO, new Reply.Pong());
    long sentNanos = nowNanos;
    nowNanos += Duration.ofSeconds(30).toNanos();
    hear(AHEAD, new Reply.Pong());
    assertThat(seen.nodesMillis(sentNanos)).isEqualTo(START);
  }

  @Test
  void idFromANodeThatIsAhead_isNotFollowed() {
    hear(Duration.ZERO, new Reply.Pong());
    hear(AHEAD, new Reply.Named(MessageId.of(START + AHEAD.toMillis(), 0, 1, 1)));
    assertThat(lead()).isLessThan(REFUSED);
    hear(AHEAD, new Reply.Named(MessageId.of(START + 5_000, 0, 1, 1)));
    assertThat(lead()).isBetween(Duration.ofSeconds(5), REFUSED);
  }

  @Test
  void leaseFromANodeThatIsAhead_isNotUsed() {
    hear(Duration.ZERO, new Reply.Pong());
    hear(AHEAD, new Reply.Pong());
    assertThatThrownBy(() -> seen.requireNotFarAhead(lease(AHEAD))).hasMessageContaining("future");
    assertThat(seen.requireNotFarAhead(lease(Duration.ofSeconds(5)))).isNotNull();
  }

  private WorkerGrant lease(Duration ahead) {
    WorkerLease lease = new WorkerLease(0, 1, micros(ahead), micros(ahead.plusMinutes(5)));
    return new WorkerGrant(lease, Duration.ofMinutes(5));
  }

  @Test
  void clientThatIsBehindAllNodes_followsThem() {
    behind = AHEAD;
    hear(Duration.ZERO, new Reply.Pong());
    nowNanos += Duration.ofSeconds(6).toNanos();
    hear(Duration.ZERO, new Reply.Pong());
    assertThat(lead()).isBetween(Duration.ZERO, Duration.ofSeconds(1));
  }

  @Test
  void messageFromANodeThatIsBehind_countsAsRead() {
    MessageId id = MessageId.of(micros(Duration.ofSeconds(1)) / 1_000, 0, 1, 0);
    seen.observe(new ResponseFrame(1, micros(Duration.ZERO), new Reply.Pong()));
    seen.observe(new ResponseFrame(2, micros(AHEAD.negated()), new Reply.Named(id)));
    assertThat(seen.readId()).isEqualTo(id.value());
  }
}
