package dev.weir.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.Channel;
import dev.weir.client.WeirClient;
import dev.weir.messages.Body;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The client's reads that take several requests, against a real node. */
final class ChannelReadsIT {
  @RegisterExtension static WeirServer weir = WeirServer.regions("eu");

  /** Returns the ids, oldest first. */
  private static List<MessageId> store(Channel channel, int count, String text) {
    List<MessageId> ids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ids.add(MessageId.floor(1_700_000_000_000L + i));
      channel.appendAll(List.of(Message.created(ids.get(i), 7, Body.of(text))));
    }
    return ids;
  }

  private static List<MessageId> oldestFirst(Page page) {
    List<MessageId> ids = new ArrayList<>(idsOf(page.messages().stream()));
    Collections.reverse(ids);
    return ids;
  }

  private static List<MessageId> idsOf(Stream<Message> messages) {
    return messages.map(Message::id).toList();
  }

  /** A node's page holds only twelve such messages. */
  @Test
  void page_isFilledPastPartialPages() {
    WeirClient client = weir.client("eu");
    Channel channel = client.channel(1);
    List<MessageId> ids = store(channel, 60, "x".repeat(64_000));
    var request = new History(channel.id(), Slice.newest(), 40);
    assertThat(client.history(request, client.call()).toCompletableFuture().join().partial())
        .isTrue();

    assertFull(channel, Slice.newest(), ids.subList(20, 60));
    assertFull(channel, Slice.before(ids.get(30)), ids.subList(0, 30));
    assertFull(channel, Slice.after(ids.get(4)), ids.subList(5, 45));
    assertFull(channel, Slice.after(ids.get(29)), ids.subList(30, 60));
    assertFull(channel, Slice.since(ids.get(4)), ids.subList(20, 60));
    assertFull(channel, Slice.since(ids.get(29)), ids.subList(30, 60));
    assertFull(channel, Slice.around(ids.get(30)), ids.subList(11, 51));

    Page middle = channel.page(Slice.around(ids.get(30)), 40);
    assertFull(channel, middle.older().orElseThrow(), ids.subList(0, 11));
    assertFull(channel, middle.newer().orElseThrow(), ids.subList(51, 60));
    Page since = channel.page(Slice.since(ids.get(29)), 40);
    assertFull(channel, since.older().orElseThrow(), ids.subList(0, 30));
  }

  private static void assertFull(Channel channel, Slice slice, List<MessageId> expected) {
    Page page = channel.page(slice, 40);
    assertThat(oldestFirst(page)).as(slice.token()).isEqualTo(expected);
    assertThat(page.partial()).isFalse();
    assertThat(channel.pageAsync(slice, 40).toCompletableFuture().join().equals(page)).isTrue();
  }

  @Test
  void stream_crossesPages_inEachDirection() {
    Channel channel = weir.client("eu").channel(2);
    List<MessageId> ids = store(channel, 400, "text");
    List<MessageId> backwards = new ArrayList<>(ids);
    Collections.reverse(backwards);

    assertThat(idsOf(channel.stream(Slice.newest()))).isEqualTo(backwards);
    assertThat(idsOf(channel.stream(Slice.before(ids.get(375)))))
        .isEqualTo(backwards.subList(25, 400));
    assertThat(idsOf(channel.stream(Slice.since(ids.get(9))))).isEqualTo(backwards.subList(0, 390));
    assertThat(idsOf(channel.stream(Slice.after(ids.get(24))))).isEqualTo(ids.subList(25, 400));
    assertThat(weir.client("eu").channel(3).stream(Slice.newest())).isEmpty();
  }

  /** One append in four is stored three polls after it has got its id. */
  @Test
  void cursorThatANewClientRestoresForEachPoll_missesNoSlowAppend() {
    WeirClient writer = weir.client("eu");
    Channel channel = writer.channel(4);
    Set<MessageId> written = new HashSet<>(Set.of(channel.append(7, "first")));
    Deque<MessageId> slow = new ArrayDeque<>();
    List<MessageId> received = new ArrayList<>();
    String cursor = Slice.newest().token();
    long endNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    for (int poll = 0; poll < 60 || !slow.isEmpty() || !received.containsAll(written); poll++) {
      assertThat(System.nanoTime() - endNanos).as("overdue, with %s", cursor).isNegative();
      try (WeirClient follower = WeirClient.connect(weir.clientConfig("eu"))) {
        Page page = follower.channel(4).page(Slice.parse(cursor), 50);
        received.addAll(oldestFirst(page));
        cursor = page.newer().orElseThrow().token();
      }
      if (poll < 60) {
        slow.add(writer.newMessageId());
        Stream.generate(() -> channel.append(7, "quick")).limit(3).forEach(written::add);
      }
      if (poll >= 3 && !slow.isEmpty()) {
        written.add(slow.getFirst());
        channel.append(slow.removeFirst(), 7, "slow");
      }
    }
    System.out.printf("%d messages, %d deliveries%n", written.size(), received.size());
    assertThat(new HashSet<>(received)).hasSize(241).isEqualTo(written);
  }
}
