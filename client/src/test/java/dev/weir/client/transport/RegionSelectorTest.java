package dev.weir.client.transport;

import static dev.weir.client.transport.RegionSelector.Reachability.GONE;
import static dev.weir.client.transport.RegionSelector.Reachability.REACHED;
import static dev.weir.client.transport.RegionSelector.Reachability.SOUGHT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Failover from the local region, and the gradual return. */
class RegionSelectorTest {

  /** Close to overflow. */
  private long now = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(5);

  private final RegionSelector selector = new RegionSelector(3);

  @Test
  void atHome_allChannelsStay() {
    selector.update(REACHED, now);
    assertThat(selector.share(now)).isEqualTo(100);
    pass(1_000_000);
    assertThat(selector.share(now)).isEqualTo(100);
  }

  @Test
  void lostHome_getsNoTraffic_andReturnsInStepsAfterTheHoldDown() {
    selector.update(GONE, now);
    assertThat(selector.share(now)).isZero();
    pass(1_500);
    selector.update(REACHED, now);
    assertShares(0, 499, 0);
    assertShares(1, 999, 25);
    assertShares(1, 999, 50);

    assertShares(1, 999, 100);
  }

  @Test
  void backAfterTheHoldDown_stepsBeginAtOnce() {
    selector.update(GONE, now);
    pass(600_000);
    selector.update(REACHED, now);
    assertShares(0, 999, 25);
    assertShares(1, 0, 50);
  }

  @Test
  void relapses_doubleTheHoldDown_toEightSeconds() {
    for (int held : new int[] {2, 4, 8, 8, 8, 8}) {
      selector.update(GONE, now);
      assertThat(selector.share(now)).isZero();
      selector.update(REACHED, now);
      assertShares(0, TimeUnit.SECONDS.toMillis(held) - 1, 0);
      assertShares(1, 0, 25);
    }
  }

  @Test
  void flappingHome_hasAllItsChannels_tenSecondsAfterItsLastLoss() {
    for (int relapse = 0; relapse < 10; relapse++) {
      selector.update(GONE, now);
      selector.update(REACHED, now);
      assertShares(10_000, 0, 100);
    }
  }

  /** A node that works off its backlog can be suspect several times within a second. */
  @Test
  void failuresDuringTheHoldDown_restartIt_butDoNotDoubleIt() {
    for (int stall = 0; stall < 4; stall++) {
      pass(300);
      selector.update(GONE, now);
      selector.update(REACHED, now);
    }
    assertShares(0, 1_999, 0);
    assertShares(1, 0, 25);
  }

  @Test
  void failureAfterAMinute_isNoRelapse() {
    selector.update(GONE, now);
    selector.update(REACHED, now);
    pass(64_000);
    selector.update(GONE, now);
    selector.update(REACHED, now);
    assertShares(0, 1_999, 0);
    assertShares(1, 0, 25);
  }

  @Test
  void lastConnectionThatIsReplacedAtOnce_isNoLoss() {
    selector.update(SOUGHT, now);
    pass(999);
    selector.update(REACHED, now);
    assertThat(selector.share(now)).isEqualTo(100);
  }

  @Test
  void longSearch_isALoss_thoughNotAllWereTried() {
    selector.update(SOUGHT, now);
    pass(1_000);
    selector.update(REACHED, now);
    assertShares(0, 999, 0);
    assertShares(1, 0, 25);
  }

  @Test
  void newAttempts_doNotEndTheOutage() {
    selector.update(GONE, now);
    selector.update(SOUGHT, now);
    assertThat(selector.share(now)).isZero();
    selector.update(REACHED, now);
    assertThat(selector.share(now)).isZero();
  }

  @Test
  void advice_movesItsShare_whileItIsRepeated_andComesBackInSteps() {
    selector.update(REACHED, now);
    selector.advise(90, now);
    assertThat(selector.share(now)).isEqualTo(10);
    pass(4_000);
    selector.advise(90, now);
    assertShares(0, 5_000, 10);
    assertThat(selector.isAdvised(now)).isTrue();
    assertShares(1, 0, 25);
    assertThat(selector.isAdvised(now)).isFalse();
    assertShares(1_000, 0, 50);
    assertShares(1_000, 0, 100);
  }

  @Test
  void adviceOfAll_leavesNothing_andALesserOne_bringsSomeBackInSteps() {
    selector.advise(100, now);
    assertThat(selector.share(now)).isZero();
    selector.advise(40, now);
    assertThat(selector.share(now)).isEqualTo(25);
    pass(1_000);
    assertThat(selector.share(now)).isEqualTo(50);
    pass(1_000);
    assertThat(selector.share(now)).isEqualTo(60);
  }

  @Test
  void adviceThatEndsInAHoldDown_doesNotShortenIt() {
    selector.update(GONE, now);
    selector.update(REACHED, now);
    pass(2_000);
    selector.update(GONE, now);
    selector.update(REACHED, now);
    selector.advise(50, now);
    selector.advise(1, now);
    assertShares(0, 3_999, 0);
    assertShares(1, 0, 25);
  }

  @Test
  void shiftedChannels_areTheSameForAllClients_andOnlyGrow() {
    selector.advise(70, now);
    long atHome =
        IntStream.range(0, 100_000)
            .filter(channel -> regionOf(new ChannelId(channel)) == 0)
            .count();
    assertThat(atHome).isBetween(29_000L, 31_000L);
    RegionSelector other = new RegionSelector(3);
    other.advise(30, now);
    for (int i = 0; i < 1_000; i++) {
      ChannelId channel = new ChannelId(i);
      if (regionOf(channel) == 0) {
        assertThat(other.choose(Optional.of(channel), false, any -> true, now)).hasValue(0);
      }
    }
  }

  @Test
  void channelPositions_matchTheProtocolDocument() throws IOException {
    String document = Files.readString(Path.of("..", "docs", "chat", "protocol.md"));
    String section = document.substring(document.indexOf("\n## Several regions\n"));
    List<MatchResult> rows =
        Pattern.compile("\\| (-?\\d+) \\| (\\d+) \\|").matcher(section).results().toList();
    assertThat(rows).hasSize(5);
    for (MatchResult row : rows) {
      ChannelId channel = new ChannelId(Long.parseLong(row.group(1)));
      assertThat(channel.place()).isEqualTo(Integer.parseInt(row.group(2)));
    }
  }

  /** Every local node gets a part of the first step. */
  @Test
  void share_isSpreadOverTheHashesHighBits() {
    long inTheLowerHalf =
        IntStream.range(0, 10_000)
            .mapToObj(ChannelId::new)
            .filter(channel -> channel.place() < 25)
            .filter(channel -> channel.hash() >= 0)
            .count();
    assertThat(inTheLowerHalf).isBetween(1_100L, 1_400L);
  }

  @Test
  void requestWithoutAChannel_staysAtHome_untilAllChannelsMoved() {
    selector.advise(99, now);
    assertThat(selector.choose(Optional.empty(), false, any -> true, now)).hasValue(0);
    selector.advise(100, now);
    assertThat(selector.choose(Optional.empty(), false, any -> true, now)).hasValue(1);
  }

  @Test
  void fallback_isTheNextRegion_orTheLocalOneIfThereIsNone() {
    Optional<ChannelId> channel = Optional.of(new ChannelId(42));
    assertThat(selector.choose(channel, true, any -> true, now)).hasValue(1);
    assertThat(selector.choose(channel, true, region -> region != 1, now)).hasValue(2);
    assertThat(selector.choose(channel, true, region -> region == 0, now)).hasValue(0);
  }

  @Test
  void selectedRegion_isAlwaysEligible() {
    SplittableRandom random = new SplittableRandom(20_261_124);
    for (int i = 0; i < 100_000; i++) {
      pass(random.nextInt(3_000));
      switch (random.nextInt(4)) {
        case 0 -> selector.update(RegionSelector.Reachability.values()[random.nextInt(3)], now);
        case 1 -> selector.advise(1 + random.nextInt(100), now);
        default -> {}
      }
      int share = selector.share(now);
      assertThat(share).isBetween(0, 100);
      int fitting = random.nextInt(8);
      ChannelId channel = new ChannelId(random.nextLong());
      OptionalInt chosen =
          selector.choose(Optional.of(channel), false, region -> (fitting & 1 << region) != 0, now);
      assertThat(chosen.isPresent()).isEqualTo(fitting != 0);
      chosen.ifPresent(region -> {
        assertThat(fitting & 1 << region).isNotZero();
        if (channel.place() < share && (fitting & 1) != 0) {
          assertThat(region).isZero();
        } else if (channel.place() >= share && fitting > 1) {
          assertThat(region).isPositive();
        }
      });
    }
  }

  private int regionOf(ChannelId channel) {
    return selector.choose(Optional.of(channel), false, any -> true, now).orElseThrow();
  }

  /** Asserts the percentage after {@code millis}, and again after {@code millisMore}. */
  private void assertShares(long millis, long millisMore, int share) {
    pass(millis);
    assertThat(selector.share(now)).isEqualTo(share);
    pass(millisMore);
    assertThat(selector.share(now)).isEqualTo(share);
  }

  private void pass(long millis) {
    now += TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
