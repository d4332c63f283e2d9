package dev.weir.node.coalesce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Slice;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FlightLimitsTest {

  private final Tower tower = new Tower(new FlightSettings(Duration.ofMillis(250), 3, 5, 8, 2, 64));

  @Test
  void fullFlight_hasASecondOneBesideIt() {
    ask(4);
    assertThat(tower.queries).hasSize(2);
    assertThat(tower.refusals).containsEntry(Refusal.FULL, 1);
  }

  /** Otherwise each new read would lead its own flight while flights keep failing. */
  @Test
  void thoseWhoseFlightFailed_takeNobodysSeat() {
    Tower wide = new Tower(new FlightSettings(Duration.ofMillis(250), 3, 20, 40, 8, 64));
    for (int i = 0; i < 10; i++) {
      wide.ask(Tower.LATEST);
    }
    for (int i = 0; i < 3; i++) {
      wide.fail(wide.queries.get(i), ErrorCode.UNAVAILABLE);
    }
    wide.ask(Tower.LATEST);
    wide.ask(Tower.LATEST);
    assertThat(wide.queries).as("the fourth has one reader, and two more seats").hasSize(4);
    assertThat(wide.coalescer.fullest()).isEqualTo(3);
    wide.ask(Tower.LATEST);
    assertThat(wide.queries).hasSize(5);
    wide.land(wide.queries.get(3), Page.EMPTY);
    assertThat(wide.coalescer.waiters()).isEqualTo(1);
  }

  @Test
  void fullChannel_isOverload_andOthersAreNotConcerned() {
    ask(5);
    CompletableFuture<?> refused = tower.ask(Tower.LATEST);
    CoalescerTest.assertFailed(refused, ErrorCode.OVERLOADED);
    assertThat(tower.ask(latest(43))).isNotDone();
    tower.land(tower.queries.getFirst(), Page.EMPTY);
    assertThat(tower.ask(Tower.LATEST)).isNotDone();
  }

  @Test
  void fullNode_isOverload() {
    ask(5);
    for (int i = 0; i < 3; i++) {
      tower.ask(latest(43));
    }
    CoalescerTest.assertFailed(tower.ask(latest(44)), ErrorCode.OVERLOADED);
    tower.passMillis(2_000);
    tower.coalescer.takeOver();
    assertThat(tower.coalescer.waiters()).isZero();
    assertThat(tower.ask(latest(44))).isNotDone();
  }

  @Test
  void manyDifferentReads_areServed_butNotOfferedToOthers() {
    for (int i = 0; i < 3; i++) {
      tower.ask(new Get(Tower.CHANNEL, Tower.id(i)));
      tower.ask(new Get(Tower.CHANNEL, Tower.id(i)));
    }
    assertThat(tower.queries).hasSize(4);
    assertThat(tower.coalescer.flights()).isEqualTo(2);
  }

  /**
   * Each write seals the running flight, so the next read needs a new one. With a slow database
   * they pile up.
   */
  @Test
  void channelThatIsWrittenTo_hasNoMoreFlightsThanItMay() {
    Tower busy = new Tower(new FlightSettings(Duration.ofMillis(250), 100, 100, 100, 4, 64));
    List<CompletableFuture<?>> readers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      readers.add(busy.ask(Tower.LATEST));
      busy.write();
    }
    assertThat(reads(busy)).hasSize(4);
    assertThat(busy.coalescer.flights()).isEqualTo(4);
    assertThat(readers).as("nobody is refused").noneMatch(CompletableFuture::isDone);

    busy.land(reads(busy).getFirst(), Page.EMPTY);
    assertThat(reads(busy)).as("one for all who wait for a place").hasSize(5);
    busy.land(reads(busy).getLast(), Page.EMPTY);
    assertThat(readers).allMatch(CompletableFuture::isDone);
    assertThat(busy.coalescer.flights()).isZero();
    assertThat(busy.coalescer.waiters()).isZero();
  }

  @Test
  void whoeverWaitsForAPlace_hasOneAfterTheCutOff_whateverIsStuck() {
    Tower busy = new Tower(new FlightSettings(Duration.ofMillis(250), 100, 100, 100, 1, 64));
    busy.ask(Tower.LATEST);
    busy.write();
    CompletableFuture<?> waits = busy.ask(Tower.LATEST);
    busy.passMillis(250);
    busy.coalescer.takeOver();
    assertThat(reads(busy)).hasSize(1);
    busy.passMillis(1);
    busy.coalescer.takeOver();
    busy.land(reads(busy).getLast(), Page.EMPTY);
    assertThat(waits).isCompleted();
  }

  @Test
  void whoeverWaitsForAPlace_leavesByItsDeadline() {
    Tower busy = new Tower(new FlightSettings(Duration.ofSeconds(5), 100, 100, 100, 1, 64));
    busy.ask(Tower.LATEST);
    busy.write();
    CompletableFuture<?> waits = busy.ask(Tower.LATEST);
    busy.passMillis(1_001);
    busy.coalescer.takeOver();
    CoalescerTest.assertFailed(waits, ErrorCode.DEADLINE_EXCEEDED);
    assertThat(reads(busy)).hasSize(1);
    assertThat(busy.coalescer.waiters()).isZero();
  }

  /** Otherwise reads with short deadlines would pile up queries behind a slow one. */
  @Test
  void queryWhoseReadersHaveLeft_keepsItsPlace_untilItEnds() {
    Tower busy = new Tower(new FlightSettings(Duration.ofSeconds(5), 100, 100, 100, 1, 64));
    busy.ask(Tower.LATEST);
    busy.passMillis(1_001);
    busy.coalescer.takeOver();
    assertThat(busy.abandoned).isEqualTo(1);
    CompletableFuture<?> next = busy.ask(Tower.LATEST);
    busy.coalescer.takeOver();
    assertThat(reads(busy)).as("queries that run").hasSize(1);

    busy.fail(reads(busy).getFirst(), ErrorCode.DEADLINE_EXCEEDED);
    assertThat(reads(busy)).hasSize(2);
    busy.land(reads(busy).getLast(), Page.EMPTY);
    assertThat(next).isCompleted();
  }

  @Test
  void queryThatWasOvertaken_keepsItsPlace_untilItEnds() {
    Tower busy = new Tower(new FlightSettings(Duration.ofMillis(250), 100, 100, 100, 2, 64));
    busy.ask(Tower.LATEST);
    busy.passMillis(251);
    busy.ask(Tower.LATEST);
    busy.land(reads(busy).getLast(), Page.EMPTY);
    assertThat(busy.coalescer.waiters()).as("one answer for both").isZero();

    busy.ask(Tower.LATEST);
    busy.write();
    busy.ask(Tower.LATEST);
    assertThat(reads(busy)).as("the first, and one behind it").hasSize(3);
    busy.land(reads(busy).getFirst(), Page.EMPTY);
    assertThat(reads(busy)).hasSize(4);
  }

  private static List<Tower.Query> reads(Tower tower) {
    return tower.queries.stream().filter(query -> query.isFor(Tower.LATEST)).toList();
  }

  /** At the owner it may find a flight older than the tokens observed here. */
  @Test
  void readBeyondTheLimit_saysWhatItComesAfter() {
    Token written = tower.write();
    for (int i = 0; i < 3; i++) {
      tower.ask(new Get(Tower.CHANNEL, Tower.id(i)));
    }
    tower.ask(Tower.LATEST, tower.call().at(ReadLevel.EVENTUAL));
    assertThat(tower.queries.get(3).call().tokens()).isEqualTo(Tokens.of(written));
    assertThat(tower.queries.get(4).call().tokens()).isEqualTo(Tokens.NONE);
  }

  @Test
  void idleChannels_areForgotten_beyondTheLimit() {
    for (int i = 0; i < 1_000; i++) {
      tower.ask(latest(i));
      tower.land(tower.queries.getLast(), Page.EMPTY);
    }
    assertThat(tower.coalescer.channels()).isBetween(1, 64);
  }

  @Test
  void moreFollowersThanAFlightCarries_leaveOneFlightAfterTheOther() {
    Tower wide = new Tower(new FlightSettings(Duration.ofMillis(250), 3, 20, 40, 8, 64));
    for (int i = 8; i > 0; i--) {
      wide.ask(new History(Tower.CHANNEL, Slice.after(Tower.id(i)), 50));
    }
    for (int queries = 1; queries <= 4; queries++) {
      assertThat(wide.queries).hasSize(queries);
      wide.land(wide.queries.getLast(), Page.EMPTY);
    }
    assertThat(wide.queries).hasSize(4);
    assertThat(wide.coalescer.waiters()).isZero();
  }

  private void ask(int readers) {
    for (int i = 0; i < readers; i++) {
      tower.ask(Tower.LATEST);
    }
  }

  private static History latest(long channel) {
    return new History(new ChannelId(channel), Slice.newest(), 50);
  }
}
