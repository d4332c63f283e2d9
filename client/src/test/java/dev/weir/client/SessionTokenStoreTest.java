package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.topology.ChannelId;
import dev.weir.topology.ChannelRange;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which tokens a session keeps, for how long, and for which channels. */
class SessionTokenStoreTest {

  private static final ChannelId CHANNEL = new ChannelId(42);
  private static final ChannelId OTHER = new ChannelId(43);
  private static final int HOME = 0;
  private static final int ABROAD = 1;
  private static final Duration SECOND = Duration.ofSeconds(1);

  private long nowNanos = Long.MAX_VALUE; // A ticker may overflow at any time.
  private final SessionTokenStore seen = new SessionTokenStore(() -> nowNanos, Tokens.NONE);

  @Test
  void answersToken_replacesThoseOfItsRequest() {
    answered(home(1, 10));
    assertThat(seen.of(CHANNEL)).isEqualTo(Tokens.of(home(1, 10)));

    answered(home(2, 5));

    assertThat(seen.of(CHANNEL)).isEqualTo(Tokens.of(home(2, 5)));
    assertThat(seen.of(OTHER)).isEqualTo(Tokens.NONE);
  }

  @Test
  void answersOutOfOrder_loseNothing() {
    answered(home(1, 10));
    Tokens knownByBoth = seen.of(CHANNEL);

    seen.update(CHANNEL, home(2, 20), knownByBoth);
    seen.update(CHANNEL, home(3, 15), knownByBoth);

    assertThat(seen.of(CHANNEL).listed()).containsExactly(home(2, 20), home(3, 15));
    answered(home(4, 1));
    assertThat(seen.of(CHANNEL)).isEqualTo(Tokens.of(home(4, 1)));
  }

  @Test
  void laterTokenOfAnIncarnation_isNotTakenForTheOneThatWasKnown() {
    answered(home(1, 10));
    Tokens known = seen.of(CHANNEL);
    seen.update(CHANNEL, home(1, 20), known);

    seen.update(CHANNEL, home(2, 5), known);

    assertThat(seen.of(CHANNEL).listed()).containsExactly(home(1, 20), home(2, 5));
  }

  @Test
  void ofOneIncarnation_theGreaterSequenceStays() {
    Tokens nothing = seen.of(CHANNEL);
    seen.update(CHANNEL, home(1, 20), nothing);
    seen.update(CHANNEL, home(1, 15), nothing);
    assertThat(seen.of(CHANNEL)).isEqualTo(Tokens.of(home(1, 20)));
    seen.update(CHANNEL, home(1, 25), nothing);
    assertThat(seen.of(CHANNEL)).isEqualTo(Tokens.of(home(1, 25)));
  }

  @Test
  void tokensOfOtherRegions_stay() {
    answered(abroad(9, 90));
    answered(home(1, 10));
    answered(home(2, 5));
    assertThat(seen.of(CHANNEL).listed()).containsExactly(abroad(9, 90), home(2, 5));
    answered(abroad(8, 80));
    assertThat(seen.of(CHANNEL).listed()).containsExactly(home(2, 5), abroad(8, 80));
  }

  @Test
  void greatestOldToken_staysForReadsInOtherRegions() {
    Tokens nothing = seen.of(CHANNEL);
    seen.update(CHANNEL, home(1, 10), nothing);
    seen.update(CHANNEL, home(2, 20), nothing);
    pass(TimedTokens.MEMORY);
    assertThat(seen.of(CHANNEL).listed()).containsExactly(home(1, 10), home(2, 20));
    pass(SECOND);
    assertThat(seen.of(CHANNEL)).isEqualTo(Tokens.of(home(2, 20)));
  }

  @Test
  void greatestAndLastOldToken_areKeptPerRegion() {
    Tokens nothing = seen.of(CHANNEL);
    seen.update(CHANNEL, abroad(7, 70), nothing);
    seen.update(CHANNEL, abroad(9, 90), nothing);
    seen.update(CHANNEL, abroad(8, 80), nothing);
    seen.update(CHANNEL, home(1, 1_000), nothing);
    pass(SECOND);
    seen.update(CHANNEL, abroad(6, 60), nothing);
    seen.update(CHANNEL, abroad(5, 50), nothing);
    seen.update(CHANNEL, home(2, 2_000), nothing);
    pass(TimedTokens.MEMORY);
    assertThat(seen.of(CHANNEL).listed())
        .containsExactly(abroad(9, 90), abroad(6, 60), abroad(5, 50), home(2, 2_000));
    pass(SECOND);
    assertThat(seen.of(CHANNEL).listed())
        .containsExactly(abroad(9, 90), abroad(5, 50), home(2, 2_000));
    assertThat(seen.ofAll()).isEqualTo(seen.of(CHANNEL));
  }

  @Test
  void lastTokenOfASlowClock_outlastsTheMemory_andAResumption() {
    answered(home(1, 900));
    pass(SECOND);
    seen.update(OTHER, home(2, 5), Tokens.NONE);
    pass(SECOND);
    seen.update(OTHER, home(3, 4), Tokens.NONE);
    var clock = new HybridClock(InstantSource.fixed(Instant.ofEpochSecond(1_000)));
    var carried = SerializedSession.parse(seen.serialize(clock).toString());
    pass(TimedTokens.MEMORY.plus(SECOND));

    assertThat(seen.ofAll().listed()).containsExactlyInAnyOrder(home(1, 900), home(3, 4));
    assertThat(
            TimedTokens.of(carried, clock.latestMicros(), nowNanos)
                .recent(nowNanos)
                .tokens()
                .listed())
        .containsExactlyInAnyOrder(home(1, 900), home(3, 4));
  }

  @Test
  void carriedSession_keepsTheGreatestOldToken() {
    SessionTokenStore carried =
        new SessionTokenStore(() -> nowNanos, Tokens.of(home(1, 10)).and(home(2, 20)));
    pass(TimedTokens.MEMORY.plus(SECOND));
    assertThat(carried.of(CHANNEL)).isEqualTo(Tokens.of(home(2, 20)));
  }

  @Test
  void overflow_setsTheMoreFlag_untilDroppedTokensAreOld() {
    Tokens nothing = seen.of(CHANNEL);
    seen.update(CHANNEL, abroad(100, 1), nothing);
    for (int i = 1; i < Tokens.MAX; i++) {
      seen.update(CHANNEL, home(i, 50 + i), nothing);
    }
    assertThat(seen.of(CHANNEL).more()).isFalse();

    seen.update(CHANNEL, home(Tokens.MAX, 40), nothing);

    Tokens full = seen.of(CHANNEL);
    assertThat(full.more()).isTrue();
    assertThat(full.listed())
        .hasSize(Tokens.MAX)
        .contains(abroad(100, 1), home(Tokens.MAX - 1, 50 + Tokens.MAX - 1), home(Tokens.MAX, 40))
        .doesNotContain(home(1, 51));
    answered(home(200, 200));
    assertThat(seen.of(CHANNEL))
        .isEqualTo(new Tokens(Tokens.of(abroad(100, 1)).and(home(200, 200)).listed(), true));
    pass(TimedTokens.MEMORY.plus(SECOND));
    assertThat(seen.of(CHANNEL)).isEqualTo(Tokens.of(abroad(100, 1)).and(home(200, 200)));
  }

  @Test
  void sixteenNodesAndTheFloor_areNoMoreThanARequestCanCarry() {
    Tokens carried = Tokens.of(abroad(100, 5)).and(abroad(101, 6)).and(home(102, 7));
    SessionTokenStore both = new SessionTokenStore(() -> nowNanos, carried);
    for (int i = 0; i < Tokens.MAX; i++) {
      both.update(CHANNEL, home(i, 10 + i), Tokens.NONE);
    }
    assertThat(both.of(CHANNEL).listed())
        .hasSize(Tokens.MAX)
        .contains(abroad(101, 6), home(15, 25));
    assertThat(both.of(CHANNEL).more()).isTrue();
    assertThat(both.of(OTHER)).isEqualTo(carried);
  }

  @Test
  void evictedChannel_countsForItsRange() {
    for (int i = 0; i < SessionTokenStore.MAX_CHANNELS; i++) {
      answered(new ChannelId(i), home(i, 10));
    }
    assertThat(seen.of(OTHER)).isEqualTo(Tokens.of(home(OTHER.value(), 10)));
    assertThat(seen.of(new ChannelId(0))).isEqualTo(Tokens.of(home(0, 10)));

    answered(new ChannelId(5_000), home(5_000, 10));

    assertThat(seen.size()).isEqualTo(SessionTokenStore.MAX_CHANNELS);
    assertThat(seen.of(new ChannelId(0))).as("used lately").isEqualTo(Tokens.of(home(0, 10)));
    assertThat(seen.of(new ChannelId(1))).isEqualTo(Tokens.of(home(1, 10)));
    ChannelId neighbour = neighbourOf(new ChannelId(1));
    assertThat(seen.of(neighbour)).isEqualTo(Tokens.of(home(1, 10)));
    answered(new ChannelId(1), home(1, 5));
    assertThat(seen.of(neighbour).sequenceOf(1)).as("stays").hasValue(10);
    assertThat(seen.ofAll().sequenceOf(5_000)).as("the latest").hasValue(10);
  }

  @Test
  void evictedChannelWithOldTokens_keepsTheGreatest() {
    ChannelId neighbour = neighbourOf(new ChannelId(0));
    answered(new ChannelId(0), home(0, 10));
    answered(neighbour, home(1, 20));
    for (int i = 10_000; i < 10_000 + SessionTokenStore.MAX_CHANNELS; i++) {
      answered(new ChannelId(i), home(i, 10));
    }
    assertThat(seen.of(neighbour)).isEqualTo(Tokens.of(home(0, 10)).and(home(1, 20)));
    pass(TimedTokens.MEMORY.plus(SECOND));
    assertThat(seen.of(neighbour)).isEqualTo(Tokens.of(home(1, 20)));
  }

  @Test
  void carriedTokens_countForEveryChannel() {
    Tokens carried = new Tokens(Tokens.of(home(1, 10)).listed(), true);
    SessionTokenStore heir = new SessionTokenStore(() -> nowNanos, carried);
    assertThat(heir.of(CHANNEL)).isEqualTo(carried);
    heir.update(CHANNEL, home(2, 20), heir.of(CHANNEL));
    assertThat(heir.of(OTHER)).isEqualTo(carried);
    assertThat(heir.ofAll().listed()).containsExactly(home(1, 10), home(2, 20));
    pass(TimedTokens.MEMORY.plus(SECOND));
    assertThat(heir.ofAll()).isEqualTo(Tokens.of(home(2, 20)));
  }

  @Test
  void fullSession_dropsAToken_toCarryTheReplacedDate() {
    answered(home(100, 90));
    for (int i = 0; i < Tokens.MAX; i++) {
      answered(new ChannelId(CHANNEL.value() + i), home(i, 10 + i));
    }

    String text = seen.serialize(new HybridClock(InstantSource.fixed(Instant.EPOCH))).toString();

    SerializedSession carried = SerializedSession.parse(text);
    assertThat(carried.replacedMicros()).isEqualTo(90);
    assertThat(carried.tokens().listed()).hasSize(Tokens.MAX - 1).doesNotContain(home(0, 10));
    assertThat(carried.tokens().more()).isTrue();
  }

  private void answered(Token token) {
    answered(CHANNEL, token);
  }

  private void answered(ChannelId channel, Token token) {
    seen.update(channel, token, seen.of(channel));
  }

  /** Another channel of the same range. */
  private static ChannelId neighbourOf(ChannelId channel) {
    return LongStream.iterate(100_000, id -> id + 1)
        .mapToObj(ChannelId::new)
        .filter(other -> rangeOf(other) == rangeOf(channel))
        .findFirst()
        .orElseThrow();
  }

  private static int rangeOf(ChannelId channel) {
    return ChannelRange.indexOf(channel, ChannelRange.DEFAULT_COUNT);
  }

  private void pass(Duration time) {
    nowNanos += time.toNanos();
  }

  private static Token home(long incarnation, long sequence) {
    return new Token(HOME, incarnation, sequence);
  }

  private static Token abroad(long incarnation, long sequence) {
    return new Token(ABROAD, incarnation, sequence);
  }
}
