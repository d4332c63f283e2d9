package dev.weir.node.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.state.CopyRecord;
import org.junit.jupiter.api.Test;

class WeakWritesTest {

  private static final long NOW = 100_000;

  private final WeakWrites weak = new WeakWrites();

  private CopyRecord poll(CopyRecord record, boolean delaysBackfill, long now) {
    return weak.follow(record, delaysBackfill, now, found -> found.withWeakWrites(now));
  }

  @Test
  void firstWriteOfARunningCopy_isMissedUntilEveryNodeKnows() {
    assertThat(poll(Nodes.PROVEN, false, NOW).weakSinceMillis()).isEmpty();
    assertThat(weak.admit()).isFalse();

    CopyRecord announced = poll(Nodes.PROVEN, false, NOW);
    assertThat(weak.admit()).isFalse();

    var _ = poll(announced, false, NOW + 10_001);
    assertThat(weak.admit()).isTrue();
  }

  @Test
  void writesBeforeTheBackfill_areMirroredWithoutABreak() {
    var _ = poll(Nodes.STARTED, true, NOW);
    assertThat(weak.admit()).isTrue();

    assertThat(poll(Nodes.STARTED, false, NOW).weakSinceMillis()).isPresent();
    assertThat(weak.admit()).isTrue();
  }
}
