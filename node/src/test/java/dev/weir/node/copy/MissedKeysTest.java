package dev.weir.node.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.type.DataTypes;
import dev.weir.node.copy.RepairRound.Repair;
import dev.weir.node.copy.state.MissedKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A missed key's way from the statement to its repair. */
class MissedKeysTest {

  private static final long NOW = 1_000;
  private static final int MAX_ERRORS_IN_A_ROW = 3;

  private static List<ByteBuffer> key(String path) {
    return Stream.of(path.split("/")).map(UTF_8::encode).toList();
  }

  private static MissedKey missed(String path, long since) {
    return MissedKey.of("k.t", key(path), since);
  }

  private static RepairRound round(MissedKey... keys) {
    return new RepairRound(List.of(keys), _ -> 1, MAX_ERRORS_IN_A_ROW, NOW);
  }

  @Test
  void literal_givesAKeyOnlyIfItsBytesAreCertain() {
    assertThat(MirrorPlans.serialize(DataTypes.TEXT, "'it''s'")).contains(UTF_8.encode("it's"));
    assertThat(MirrorPlans.serialize(DataTypes.TEXT, "'a'+'b'")).isEmpty();
    assertThat(MirrorPlans.serialize(DataTypes.INT, "null")).isEmpty();
    assertThat(MirrorPlans.serialize(DataTypes.TIMEUUID, "now()")).isEmpty();
    assertThat(MirrorPlans.serialize(DataTypes.TIMESTAMP, "'2024-01-02'")).isEmpty();
    assertThat(MirrorPlans.serialize(DataTypes.TIMESTAMP, "'1970-01-01 01:00:01+0100'"))
        .isEqualTo(MirrorPlans.serialize(DataTypes.BIGINT, "1000"));
  }

  @Test
  void fullBuffer_refusesOnlyNewKeys() {
    MissedKeyBuffer buffer = new MissedKeyBuffer(1);
    assertThat(buffer.add("k.t", key("a"), true)).isTrue();
    assertThat(buffer.add("k.t", key("a"), false)).isTrue();
    assertThat(buffer.add("k.t", key("b"), false)).isFalse();

    assertThat(buffer.drain(NOW, Duration.ofSeconds(10)))
        .containsExactly(missed("a", NOW), missed("a", NOW + 10_000));
    assertThat(buffer.add("k.t", key("b"), false)).isTrue();
  }

  @Test
  void repairsOfOnePartition_runInOneList_andAWholePartitionCoversItsRows() {
    RepairRound round =
        round(
            missed("a/1", 1), missed("b/1", 2), missed("a/2", 3), missed("b", 4), missed("a/1", 5));
    assertThat(round.due())
        .map(repairs -> repairs.stream().map(repair -> repair.rows().values()).toList())
        .containsExactly(List.of(key("a/1"), key("a/2")), List.of(key("b")));
    assertThat(round.left()).containsExactly(missed("a/1", 1), missed("a/2", 3), missed("b", 2));
  }

  @Test
  void unsettledKey_outlastsARepairThatComesTooEarly() {
    RepairRound round = round(missed("a", NOW), missed("a", NOW + 1));
    round.succeeded(round.due().getFirst().getFirst());
    assertThat(round.left()).containsExactly(missed("a", NOW + 1));
  }

  @Test
  void failedKey_keepsItsAge_waits_andGoesLast() {
    RepairRound round = round(missed("a", 1), missed("a", 9), missed("b", 2));
    round.failed(round.due().getFirst().getFirst(), NOW);
    List<MissedKey> left = round.left();
    assertThat(left)
        .containsExactly(missed("b", 2), new MissedKey("k.t", key("a"), 1, NOW + 500, 1));

    RepairRound next = round(left.getLast());
    assertThat(next.due()).isEmpty();
    assertThat(next.left()).containsExactly(left.getLast());
  }

  @Test
  void errorsInARow_endTheRepairsOfTheirTable_andLoseNoKey() {
    List<MissedKey> keys = new ArrayList<>();
    for (int i = 0; i < 2 * MAX_ERRORS_IN_A_ROW + 1; i++) {
      keys.add(missed("p" + i, 1));
    }
    keys.add(MissedKey.of("k.other", key("a"), 1));
    RepairRound round = new RepairRound(keys, _ -> 1, MAX_ERRORS_IN_A_ROW, NOW);
    Iterator<Repair> due = round.due().stream().map(List::getFirst).iterator();

    for (int i = 1; i < MAX_ERRORS_IN_A_ROW; i++) {
      round.failedWithError(due.next(), NOW);
    }
    round.succeeded(due.next());
    for (int i = 0; i < MAX_ERRORS_IN_A_ROW; i++) {
      assertThat(round.hasGivenUp()).isFalse();
      round.failedWithError(due.next(), NOW);
    }

    assertThat(round.hasGivenUp()).isTrue();
    assertThat(round.mayStart(due.next())).isFalse();
    assertThat(round.mayStart(due.next())).as("another table").isTrue();
    assertThat(round.left()).hasSize(keys.size() - 1);
  }

  @Test
  void failedRounds_becomeRare_untilARepairSucceeds() {
    MissedKey[] keys =
        IntStream.range(0, MAX_ERRORS_IN_A_ROW)
            .mapToObj(i -> missed("p" + i, i))
            .toArray(MissedKey[]::new);
    RepairRound failed = round(keys);
    failed.due().forEach(partition -> failed.failedWithError(partition.getFirst(), NOW));
    RepairBackoff backoff = new RepairBackoff();

    assertThat(Stream.generate(() -> backoff.pauseAfter(failed).toSeconds()).limit(5))
        .containsExactly(1L, 2L, 4L, 8L, 8L);
    assertThat(backoff.pauseAfter(round())).isEqualTo(RepairBackoff.IDLE);
    assertThat(backoff.parallelism()).isOne();

    RepairRound mended = round(keys);
    mended.succeeded(mended.due().getFirst().getFirst());
    assertThat(backoff.pauseAfter(mended)).isZero();
    assertThat(backoff.isFailing()).isFalse();
  }

  @Test
  void afterFailedRounds_theLeastTriedKeyComesFirst_andAmongThoseTheNewest() {
    RepairRound round =
        round(new MissedKey("k.t", key("tried"), 9, NOW, 1), missed("old", 1), missed("new", 2));

    assertThat(round.dueLeastTriedFirst())
        .map(repairs -> repairs.getFirst().rows().values())
        .containsExactly(key("new"), key("old"), key("tried"));
  }
}
