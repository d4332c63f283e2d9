package dev.weir.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** When all regions are slow, the best one still serves. */
class EverythingSlowTest {

  private Stage stage = new Stage("us");
  private final Set<Stage.Asked> seen = Collections.newSetFromMap(new IdentityHashMap<>());

  /** Sends 20 requests per second. The given regions answer after 900 ms. */
  private List<CompletableFuture<?>> askFor(int seconds, Stage.FakeRegion... slow) {
    List<CompletableFuture<?>> all = new ArrayList<>();
    for (int i = 0; i < 20 * seconds; i++) {
      History read = new History(new ChannelId(i), Slice.newest(), 50);
      all.add(stage.ask(read, stage.call(5_000)));
      pass(slow);
    }
    for (int i = 0; i < 100; i++) {
      pass(slow);
    }
    return all;
  }

  private void pass(Stage.FakeRegion... slow) {
    stage.pass(50);
    for (Stage.FakeRegion region : slow) {
      for (Stage.Asked asked : region.asked) {
        if (seen.add(asked)) {
          stage.after(850, asked::succeed);
        }
      }
    }
  }

  private static long failed(List<CompletableFuture<?>> all) {
    return all.stream().filter(each -> !each.isDone() || each.isCompletedExceptionally()).count();
  }

  @Test
  void slowDatabase_withTheOtherOneDead_isWaitedFor() {
    stage.pulse = Stage.Pulse.SLOW;
    stage.us().failing(ErrorCode.UNAVAILABLE);
    assertThat(failed(askFor(30, stage.eu))).isZero();
    assertThat(stage.home().state()).isNotEqualTo(BreakerState.CLOSED);
  }

  @Test
  void slowDatabase_servesThoseWhoseOwnIsDead() {
    stage.pulse = Stage.Pulse.SLOW;
    stage.pass(5_000);
    assertThat(stage.home().state()).isEqualTo(BreakerState.OPEN);
    var read = stage.ask(Stage.READ, stage.call(3_000).stay());
    stage.pass(900);
    stage.eu.last().succeed();
    assertThat(read).isCompleted();
  }

  @Test
  void deadDatabase_leavesItsRequestsToASlowOne() {
    stage.pulse = Stage.Pulse.FAILING;
    stage.eu.failing(ErrorCode.UNAVAILABLE);
    assertThat(failed(askFor(30, stage.us()))).isZero();
  }

  /**
   * Sets probe latencies, reads once per second for a minute, and counts the reads sent to {@code
   * us}.
   */
  private int sentAwayOfSixty(LongSupplier homeMillis, LongSupplier otherMillis) {
    stage.pulse = Stage.Pulse.SLOW;
    stage.slowMillis = homeMillis;
    stage.eu.answering();
    stage.us().answering().probe = _ -> stage.answeredAfter(otherMillis.getAsLong());
    stage.pass(3_000);
    for (int i = 0; i < 60; i++) {
      assertThat(stage.readOf(i)).isCompleted();
      stage.pass(1_000);
    }
    return stage.us().asked.size();
  }

  @Test
  void regionThatIsAsSlow_getsNoRequestOfAQuietNode() {
    assertThat(sentAwayOfSixty(() -> 500, () -> 520)).isZero();
    assertThat(stage.home().state()).isEqualTo(BreakerState.OPEN);
  }

  @Test
  void regionThatStallsAsOften_getsNoRequest() {
    LongSupplier restOfStall = () -> Math.max(0, 600 - stage.nowNanos / 1_000_000 % 790);
    assertThat(sentAwayOfSixty(restOfStall, restOfStall)).isZero();
    assertThat(stage.moves).isNotEmpty();
  }

  @Test
  void slowRegionThatIsTwiceAsFast_getsAllRequests() {
    assertThat(sentAwayOfSixty(() -> 900, () -> 400)).isEqualTo(60);
  }

  @Test
  void regionWithARareSlowProbe_getsAllRequests() {
    AtomicInteger probes = new AtomicInteger();
    assertThat(sentAwayOfSixty(() -> 500, () -> probes.incrementAndGet() % 20 == 0 ? 400 : 80))
        .isEqualTo(60);
  }

  @Test
  void thirdRegionThatIsWell_getsAllRequests() {
    stage = new Stage("us", "ap");
    stage.ap().answering();
    assertThat(sentAwayOfSixty(() -> 500, () -> 500)).isZero();
    assertThat(stage.ap().asked).hasSize(60);
  }

  @Test
  void requestThatFailsOrHangsAtHome_goesToARegionThatIsAsSlow() {
    stage = new Stage("us", "ap");
    stage.ap().reachable = false;
    assertThat(sentAwayOfSixty(() -> 500, () -> 500)).isZero();
    stage.eu.failing(ErrorCode.UNAVAILABLE);
    assertThat(stage.write()).isCompleted();
    stage.eu.silent();
    var hanging = stage.write();
    stage.pass(2_100);
    assertThat(hanging).isCompleted();
  }

  @Test
  void evacuation_goesToARegionThatIsAsSlow() {
    stage.away = 100;
    assertThat(sentAwayOfSixty(() -> 500, () -> 500)).isEqualTo(60);
  }

  @Test
  void slowHomeThatDies_isLeftForTheRegionThatWasNoBetter() {
    sentAwayOfSixty(() -> 500, () -> 500);
    stage.pulse = Stage.Pulse.SILENT;
    stage.eu.silent();
    var waiting = stage.write();
    stage.pass(2_000);
    assertThat(waiting).isCompleted();
    assertThat(stage.read()).isCompleted();
  }

  @Test
  void regionThatIsAsSlow_isNoRefuge() {
    stage.pulse = Stage.Pulse.SLOW;
    assertThat(failed(askFor(10, stage.eu, stage.us()))).isZero();
    int sentAway = stage.us().asked.size();
    assertThat(failed(askFor(20, stage.eu, stage.us()))).isZero();
    assertThat(stage.us().asked.size() - sentAway).isLessThan(20 * 20 / 4);
  }
}
