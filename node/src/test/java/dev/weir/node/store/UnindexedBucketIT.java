package dev.weir.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A range deletion also covers a bucket whose index entry has not arrived yet. */
final class UnindexedBucketIT {

  private static final SettableClock WALL = CqlStores.wall();
  private static CqlStore store;
  private static CqlSessions sessions;

  private final StoreFixture subject = new StoreFixture(store, WALL, System::nanoTime);

  @BeforeAll
  static void open() {
    StoreSettings settings = CqlStores.settings();
    store = CqlStores.open(settings, WALL, new RecordingEvents());
    sessions = CqlStores.sessions(settings);
  }

  @AfterAll
  static void close() {
    sessions.close();
    store.close();
  }

  /** The append is in flight: neither the message nor its index entry is stored. */
  @Test
  void messageThatArrivesAfterTheDeletion_staysDeleted() {
    MessageId inProgress = subject.idAgo(Duration.ofSeconds(2), 0);
    MessageId bound = subject.idAgo(Duration.ofSeconds(1), 0);
    subject.deleteBelow(bound, WALL.micros());
    subject.append(inProgress);
    assertThat(subject.ids(Slice.newest(), 10)).isEmpty();
  }

  @Test
  void bucketBeforeTheBoundsOwn_isDeletedToo() {
    MessageId bound =
        new MessageId(StoreFixture.tenDaysOf(subject.idAgo(Duration.ZERO, 0)).first() + 1);
    MessageId inProgress = new MessageId(bound.value() - 2);
    assertThat(StoreFixture.tenDaysOf(inProgress)).isNotEqualTo(StoreFixture.tenDaysOf(bound));
    subject.deleteBelow(bound, WALL.micros());
    subject.append(inProgress);
    assertThat(subject.ids(Slice.newest(), 10)).isEmpty();
  }

  /** The message is there, and its bucket's entry arrives after the deletion. */
  @Test
  void messageWhoseEntryArrivesAfterTheDeletion_staysDeleted() {
    MessageId id = subject.append(subject.idAgo(Duration.ofSeconds(2), 0));
    sessions
        .first()
        .execute(
            SimpleStatement.newInstance(
                "DELETE FROM channel_buckets WHERE channel_id = ?", subject.channel().value()));
    subject.deleteBelow(subject.idAgo(Duration.ofSeconds(1), 0), WALL.micros());
    assertThat(subject.get(id)).isEmpty();
  }
}
