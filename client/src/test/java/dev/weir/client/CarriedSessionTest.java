package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Sessions stored in a cookie and resumed for every request. Their reads coalesce only while they
 * hold few tokens.
 */
class CarriedSessionTest {

  private static final ChannelId CHANNEL = new ChannelId(42);
  private static final Instant START = Instant.parse("2026-12-01T00:00:00Z");

  private long passedNanos;
  private final HybridClock clock = new HybridClock(() -> START.plusNanos(passedNanos));
  private String cookie = new SerializedSession(Tokens.NONE, 0).toString();

  @Test
  void forWeeks_whileTheOwnerIsRestartedEachDay_theReaderCarriesOneToken() {
    for (int day = 1; day <= 40; day++) {
      for (int i = 0; i < 50; i++) {
        pass(Duration.ofDays(1).dividedBy(50));
        read(CHANNEL, day);
        assertThat(carried().more()).as("day %d", day).isFalse();
        assertThat(carried().listed()).hasSize(1).allMatch(seenOf(day));
      }
    }
  }

  @Test
  void recentTokenOfAnotherNode_isKept() {
    read(CHANNEL, 1);
    pass(Duration.ofSeconds(100));
    read(new ChannelId(43), 2);

    assertThat(carried().listed()).hasSize(2).anyMatch(seenOf(1)).anyMatch(seenOf(2));
    pass(Duration.ofSeconds(30));
    assertThat(carried().listed()).hasSize(1).allMatch(seenOf(2));
  }

  @Test
  void sessionThatOpenedManyChannels_coalescesAgainAfterTwoMinutes() {
    for (int node = 1; node <= 40; node++) {
      read(new ChannelId(node), node);
    }
    assertThat(carried().more()).as("40 nodes do not fit").isTrue();

    for (int second = 0; second <= 110; second++) {
      pass(Duration.ofSeconds(1));
      read(CHANNEL, 1);
      assertThat(carried().more()).as("after %d s", second).isTrue();
    }
    for (int second = 0; second < 130; second++) {
      pass(Duration.ofSeconds(1));
      read(CHANNEL, 1);
    }
    assertThat(carried()).isEqualTo(Tokens.of(token(1)));
  }

  @Test
  void processThatReadsThousandsOfChannels_ofManyNodes_sharesAllItsReads() {
    SessionTokenStore seen = new SessionTokenStore(() -> passedNanos, Tokens.NONE);
    for (int i = 0; i < 30_000; i++) {
      pass(Duration.ofMillis(1));
      ChannelId channel = new ChannelId(i * 7_919L % 5_000);
      Tokens known = seen.of(channel);
      assertThat(known.more()).as("read %d", i).isFalse();
      seen.update(channel, token(channel.value() % 40), known);
    }
  }

  /** One web request: resumes the session, reads a channel, and updates the cookie. */
  private void read(ChannelId channel, long node) {
    SessionTokenStore session = session();
    session.update(channel, token(node), session.of(channel));
    clock.observe(nowMicros());
    cookie = session.serialize(clock).toString();
  }

  private SessionTokenStore session() {
    TimedTokens seen = TimedTokens.of(SerializedSession.parse(cookie), nowMicros(), passedNanos);
    return new SessionTokenStore(() -> passedNanos, seen, 0, SessionTokenStore.MAX_CHANNELS);
  }

  /** The tokens of the next request. */
  private Tokens carried() {
    return session().of(CHANNEL);
  }

  private Token token(long node) {
    return new Token(1, node, nowMicros());
  }

  private static Predicate<Token> seenOf(long node) {
    return token -> token.incarnation() == node;
  }

  private long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(START.plusNanos(passedNanos).toEpochMilli());
  }

  private void pass(Duration time) {
    passedNanos += time.toNanos();
  }
}
