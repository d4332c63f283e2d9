package dev.weir.node.failover.catchup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.TestScale;
import dev.weir.node.failover.decision.Claim;
import dev.weir.node.failover.decision.JournalEntry;
import dev.weir.node.failover.decision.JournalTable;
import dev.weir.node.failover.decision.LwtRegion;
import dev.weir.node.failover.decision.RoutingMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A journal of any length passes through bounded memory. */
class JournalScanTest implements JournalTable {

  private static final long PARTITIONS = TestScale.pick(160_000, 10_000_000);

  private long read;
  private long repaired;
  private long mostHeld;

  @Test
  void scan_holdsOnePageOfEntries() {
    Queue<Runnable> thread = new ArrayDeque<>();
    ReadRepair repair =
        _ -> {
          mostHeld = Math.max(mostHeld, read - repaired++);
          return completedFuture(new ReadRepair.Repaired());
        };
    var claim = new Claim(1, "eu-1", 2, RoutingMode.BOTH, LwtRegion.HOME, 2, 0, 0);
    var scan =
        new JournalScan(
            new CatchUp.Dependencies(this, repair, 32, thread::add, () -> repaired * 1_000_000),
            List.of(claim),
            Set.of());

    scan.resume();
    while (repaired <= PARTITIONS / 4) {
      thread.remove().run();
    }
    assertThat(scan.progress().left()).contains(Duration.ofMillis(3 * PARTITIONS / 4));
    while (!thread.isEmpty()) {
      thread.remove().run();
    }

    assertThat(scan.progress().partitions()).isEqualTo(PARTITIONS);
    assertThat(mostHeld).isEqualTo(PAGE);
  }

  @Override
  public CompletionStage<List<JournalEntry>> read(long holder, int bucket, JournalEntry after) {
    long first = after.equals(JournalEntry.FIRST) ? bucket : after.token() + JournalEntry.BUCKETS;
    List<JournalEntry> page =
        LongStream.iterate(
                first, token -> token < PARTITIONS, token -> token + JournalEntry.BUCKETS)
            .limit(PAGE)
            .mapToObj(token -> new JournalEntry("shop.orders", token))
            .toList();
    read += page.size();
    return completedFuture(page);
  }

  @Override
  public CompletionStage<Boolean> exists() {
    return completedFuture(true);
  }

  @Override
  public CompletionStage<?> add(long holder, long version, JournalEntry entry) {
    throw new AssertionError("a scan adds no entry");
  }

  @Override
  public CompletionStage<?> delete(Claim claim, int bucket) {
    return completedFuture(true);
  }
}
