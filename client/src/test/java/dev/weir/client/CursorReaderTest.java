package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Followers receive messages that are stored after higher ids were read. */
class CursorReaderTest {

  private static final long START = 1_800_000_000_000L;
  private static final ChannelId CHANNEL = new ChannelId(42);

  private final TreeSet<MessageId> kept = new TreeSet<>();
  private final List<History> rescans = new ArrayList<>();
  private long nowMillis = START;
  private boolean rescansFail;
  private boolean pagesFail;

  private final CursorReader late =
      new CursorReader(
          this::first, this::rescan, () -> nowMillis * 1_000_000, nanos -> nanos / 1_000_000);

  private CompletableFuture<Reply> first(Query query, Deadline deadline, Executor callbacks) {
    return pagesFail
        ? CompletableFuture.failedFuture(new WeirException(ErrorCode.OVERLOADED, "not now"))
        : page(query, deadline, callbacks);
  }

  private CompletableFuture<Reply> rescan(Query query, Deadline deadline, Executor callbacks) {
    rescans.add((History) ((Query.Ask) query).request());
    return rescansFail
        ? CompletableFuture.failedFuture(new WeirException(ErrorCode.OVERLOADED, "not now"))
        : page(query, deadline, callbacks);
  }

  /** Answers as a node does. */
  private CompletableFuture<Reply> page(Query query, Deadline deadline, Executor callbacks) {
    History asked = (History) ((Query.Ask) query).request();
    boolean isAfter = asked.slice() instanceof Slice.After;
    MessageId place = asked.slice() instanceof Slice.After after ? after.id() : MessageId.MIN;
    Iterator<MessageId> next =
        isAfter ? kept.tailSet(place, false).iterator() : kept.descendingIterator();
    List<MessageId> ids = new ArrayList<>();
    while (next.hasNext() && ids.size() < asked.limit()) {
      ids.add(next.next());
    }
    if (isAfter) {
      Collections.reverse(ids);
    }
    MessageId newest = ids.isEmpty() ? place : ids.get(0);
    MessageId oldest = ids.isEmpty() ? place : ids.get(ids.size() - 1);
    Page page =
        new Page(
            ids.stream().map(id -> Message.created(id, 7, Body.of("x"))).toList(),
            Optional.of(new Slice.Before(oldest)),
            Optional.of(new Slice.After(newest)),
            false);
    return CompletableFuture.completedFuture(new Reply.Answered(page, Receipt.NONE));
  }

  private MessageId keep(Duration age) {
    MessageId id = MessageId.of(nowMillis - age.toMillis(), 0, kept.size() % 500, 0);
    kept.add(id);
    return id;
  }

  private void pass(Duration time) {
    nowMillis += time.toMillis();
  }

  private Page readPage(Slice slice, int limit) {
    Call call = Call.by(new Deadline(nowMillis * 1_000_000 + 1_000_000_000));
    Reply reply =
        late.readPage(
                new History(CHANNEL, slice, limit),
                call,
                Runnable::run,
                receipt -> {},
                each -> each)
            .join();
    return (Page) ((Reply.Answered) reply).answer();
  }

  private Page next(Page page) {
    return readPage(page.newer().orElseThrow(), 10);
  }

  private static List<MessageId> ids(Page page) {
    return page.messages().stream().map(Message::id).toList();
  }

  private void assertNothingMore(Page last, Duration during) {
    Page page = last;
    for (int second = 0; second < during.toSeconds(); second++) {
      pass(Duration.ofSeconds(1));
      page = next(page);
      assertThat(ids(page)).isEmpty();
    }
  }

  @Test
  void messageKeptLate_comesOnce() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.newest(), 10);
    MessageId news = keep(Duration.ZERO);
    pass(Duration.ofSeconds(1));
    page = next(page);
    assertThat(ids(page)).containsExactly(news);
    MessageId late = keep(Duration.ofMillis(1_200));
    pass(Duration.ofSeconds(1));
    MessageId newest = keep(Duration.ZERO);
    page = next(page);
    assertThat(ids(page)).containsExactly(newest, late);
    assertNothingMore(page, Duration.ofMinutes(5));
  }

  @Test
  void messageKeptTwoMinutesLate_comes() {
    keep(Duration.ofMinutes(3));
    Page page = readPage(Slice.newest(), 10);
    keep(Duration.ZERO);
    for (int second = 0; second < 118; second++) {
      pass(Duration.ofSeconds(1));
      page = next(page);
    }
    MessageId late = keep(Duration.ofSeconds(119));
    List<MessageId> had = new ArrayList<>();
    for (int second = 0; second < 60; second++) {
      pass(Duration.ofSeconds(1));
      page = next(page);
      had.addAll(ids(page));
    }
    assertThat(had).containsExactly(late);
  }

  /** Messages older than the first page do not count as late. */
  @Test
  void messageBelowTheFirstPage_doesNotCome() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.newest(), 1);
    keep(Duration.ofMillis(700));
    assertNothingMore(page, Duration.ofMinutes(3));
  }

  /** Both cursors have the same id, but only one follower has received the late message. */
  @Test
  void followersOfTheSameCursor_eachGetTheirMissingMessages() {
    keep(Duration.ofMillis(500));
    Page before = readPage(Slice.after(MessageId.MIN), 10);
    MessageId late = keep(Duration.ofMillis(600));
    Page after = readPage(Slice.after(MessageId.MIN), 10);
    assertThat(before.newer()).isNotEqualTo(after.newer());
    pass(Duration.ofSeconds(1));
    assertThat(ids(next(before))).containsExactly(late);
    assertThat(ids(next(before))).as("asked again").containsExactly(late);
    assertNothingMore(after, Duration.ofMinutes(3));
  }

  @Test
  void cursorMadeOfAnId_meansTheMessagesAboveIt() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.after(MessageId.MIN), 10);
    keep(Duration.ofMillis(600));
    pass(Duration.ofSeconds(1));
    assertThat(ids(readPage(Slice.after(page.newer().orElseThrow().id()), 10))).isEmpty();
    assertThat(rescans).isEmpty();
  }

  @Test
  void fullPage_leavesTheRestForTheNext() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.after(MessageId.MIN), 10);
    List<MessageId> missing = new ArrayList<>();
    missing.add(keep(Duration.ofMillis(700)));
    missing.add(keep(Duration.ofMillis(600)));
    missing.add(keep(Duration.ZERO));
    pass(Duration.ofSeconds(1));
    missing.add(keep(Duration.ZERO));
    List<MessageId> had = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      page = readPage(page.newer().orElseThrow(), 1);
      assertThat(page.messages()).hasSizeLessThanOrEqualTo(1);
      had.addAll(ids(page));
    }
    assertThat(had).isEqualTo(missing);
  }

  @Test
  void failedRescan_holdsNothingUp_andIsRepeated() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.after(MessageId.MIN), 10);
    MessageId late = keep(Duration.ofMillis(600));
    pass(Duration.ofSeconds(1));
    MessageId news = keep(Duration.ZERO);
    rescansFail = true;
    page = next(page);
    assertThat(ids(page)).containsExactly(news);
    int tried = rescans.size();
    page = next(page);
    assertThat(rescans).as("soon after").hasSize(tried);
    rescansFail = false;
    pass(Duration.ofSeconds(1));
    assertThat(ids(next(page))).containsExactly(late);
  }

  @Test
  void refusedPage_startsNoRescan() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.after(MessageId.MIN), 10);
    pass(Duration.ofSeconds(1));
    pagesFail = true;
    Call call = Call.by(new Deadline(nowMillis * 1_000_000 + 1_000_000_000));
    History next = new History(CHANNEL, page.newer().orElseThrow(), 10);
    assertThat(late.readPage(next, call, Runnable::run, receipt -> {}, each -> each))
        .isCompletedExceptionally();
    assertThat(rescans).isEmpty();
  }

  @Test
  void quietChannel_isNotReadTwice() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.newest(), 10);
    for (int second = 0; second < 200; second++) {
      pass(Duration.ofSeconds(1));
      page = next(page);
    }
    assertThat(rescans).hasSizeLessThan(15);
    rescans.clear();
    assertNothingMore(page, Duration.ofMinutes(5));
    assertThat(rescans).isEmpty();
  }

  /** At 50 messages a second, a long rescan takes eight reads. */
  @Test
  void lateMessageOfABusyChannel_comesWithin30Seconds() {
    Page page = readPage(Slice.after(MessageId.MIN), 100);
    Map<MessageId, Integer> storedAt = new HashMap<>();
    for (int second = 0; second < 500; second++) {
      pass(Duration.ofSeconds(1));
      for (int i = 0; i < 50; i++) {
        keep(Duration.ofMillis(i));
      }
      if (second > 130 && second < 350) {
        storedAt.put(keep(Duration.ofMillis(10_500 + second % 11 * 10_000)), second);
      }
      page = readPage(page.newer().orElseThrow(), 100);
      for (MessageId id : ids(page)) {
        assertThat(second - storedAt.getOrDefault(id, second)).as("delay").isLessThanOrEqualTo(31);
        storedAt.remove(id);
      }
    }
    assertThat(storedAt).isEmpty();
  }

  /** Polls as a server without state does. */
  private Page restored(Page page, int limit) {
    String token = page.newer().orElseThrow().token();
    assertThat(token).hasSizeLessThanOrEqualTo(400).matches("[\\w.-]+");
    return readPage(Slice.parse(token), limit);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "2, 2", "3, 6"})
  void restoredCursor_repeatsNothingForUpToTwoLateMessages(int count, int delivered) {
    for (int i = 0; i < 3; i++) {
      keep(Duration.ofMillis(100 * i));
    }
    Page page = readPage(Slice.after(MessageId.MIN), 10);
    List<MessageId> late = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      late.add(keep(Duration.ofMillis(50 + i)));
    }
    List<MessageId> had = new ArrayList<>();
    for (int second = 0; second < 200; second++) {
      pass(Duration.ofSeconds(1));
      page = restored(page, 10);
      had.addAll(ids(page));
    }
    assertThat(had).hasSize(delivered).containsAll(late);
  }

  /** One message in fifty is late, and some are deleted. Each pass can repeat a message once. */
  @ParameterizedTest
  @CsvSource({
    "1, 2, 50, 1.3",
    "10, 2, 50, 1.1",
    "10, 120, 50, 10",
    "10, 120, 3, 10",
    "100, 120, 1000, 10"
  })
  void restoredCursor_missesNothing(int perSecond, int lateSeconds, int limit, double mostRepeats) {
    var random = new Random(perSecond);
    Page page = readPage(Slice.after(MessageId.floor(START - 1_000)), limit);
    List<MessageId> had = new ArrayList<>();
    for (int second = 0; second < 600; second++) {
      pass(Duration.ofSeconds(1));
      for (int i = 0; i < perSecond && second < 300; i++) {
        int age =
            random.nextInt(50) == 0 ? random.nextInt(Math.min(second + 1, lateSeconds) * 1_000) : i;
        keep(Duration.ofMillis(age));
      }
      if (second % 100 == 50 && second < 300) {
        kept.remove(had.get(had.size() - 5));
      }
      do {
        rescansFail = random.nextInt(20) == 0;
        page = restored(page, limit);
        had.addAll(ids(page));
      } while (page.messages().size() == limit);
    }
    System.out.printf("%d messages, %d deliveries%n", kept.size(), had.size());
    assertThat(new TreeSet<>(had).containsAll(kept)).isTrue();
    assertThat(had).hasSizeLessThan((int) (mostRepeats * kept.size()));
  }

  @Test
  void repeats_holdNoNewMessageBack() {
    for (int i = 0; i < 200; i++) {
      keep(Duration.ofMillis(i));
    }
    Page page = readPage(Slice.after(MessageId.MIN), 1_000);
    kept.remove(List.copyOf(kept).get(50));
    pass(Duration.ofSeconds(1));
    MessageId news = keep(Duration.ZERO);

    assertThat(ids(restored(page, 10))).hasSize(10).startsWith(news);
  }

  @Test
  void laterReadsOfAPage_haveEqualCursors() {
    keep(Duration.ofMillis(500));
    Page page = readPage(Slice.newest(), 10);
    pass(Duration.ofSeconds(20));
    assertThat(readPage(Slice.newest(), 10).newer()).isEqualTo(page.newer());
  }

  @Test
  void readsOfAnUnchangedChannel_giveEqualPages_althoughItsNewestIdIsAheadOfTheClock() {
    keep(Duration.ofMillis(-2));
    Page page = readPage(Slice.newest(), 10);
    pass(Duration.ofMillis(1));

    Page later = readPage(Slice.newest(), 10);

    assertThat(later.newer()).isNotEqualTo(page.newer());
    assertThat(later).isEqualTo(page).hasSameHashCodeAs(page);
  }

  @Test
  void damagedCursor_orThatOfAnotherChannel_isRefused() {
    keep(Duration.ofMillis(500));
    String token = readPage(Slice.newest(), 10).newer().orElseThrow().token();
    for (int at = 0; at < token.length() - 1; at++) {
      String changed =
          token.substring(0, at) + (token.charAt(at) == '1' ? '2' : '1') + token.substring(at + 1);
      assertThatThrownBy(() -> readPage(Slice.parse(changed), 10)).hasMessageContaining("cursor");
    }
    var other = new History(new ChannelId(43), Slice.parse(token), 10);
    assertThat(
            late.readPage(
                other, Call.by(new Deadline(0)), Runnable::run, receipt -> {}, each -> each))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("for channel 42");
  }

  /** More messages in two minutes than one read returns. */
  @Test
  void busyChannel_isReadInParts() {
    List<MessageId> written = new ArrayList<>();
    List<MessageId> had = new ArrayList<>();
    Page page = readPage(Slice.after(MessageId.MIN), 1_000);
    for (int tenth = 0; tenth < 2_000; tenth++) {
      pass(Duration.ofMillis(100));
      for (int i = 0; i < 5; i++) {
        written.add(keep(Duration.ofMillis(i)));
      }
      if (tenth % 100 == 50) {
        written.add(keep(Duration.ofMillis(tenth * 30L)));
      }
      page = readPage(page.newer().orElseThrow(), 1_000);
      had.addAll(ids(page));
    }
    for (int second = 0; second < 180; second++) {
      pass(Duration.ofSeconds(1));
      page = readPage(page.newer().orElseThrow(), 1_000);
      had.addAll(ids(page));
    }
    assertThat(had).hasSameSizeAs(written);
    assertThat(new TreeSet<>(had)).isEqualTo(new TreeSet<>(written));
  }
}
