package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.client.CursorState.SendTime;
import dev.weir.messages.Body;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Retention of cursor state and delivered ids. */
class CursorRegistryTest {

  private static final MessageId ID = MessageId.of(1_800_000_000_000L, 0, 1, 0);

  private final CursorRegistry memory = new CursorRegistry();

  private static Message message(long id) {
    return Message.created(new MessageId(id), 7, Body.of("x"));
  }

  private static CursorState state() {
    Page page =
        new Page(
            List.of(message(ID.value())),
            Optional.empty(),
            Optional.of(new Slice.After(ID)),
            false);
    return CursorState.begin(
            new History(new ChannelId(1), Slice.newest(), 10),
            page,
            new SendTime(ID.unixMillis() + 5, 0))
        .state()
        .orElseThrow();
  }

  @Test
  void equalCursors_areDistinguished() {
    Slice.After one = new Slice.After(ID);
    Slice.After other = new Slice.After(ID);
    CursorState state = state();
    memory.put(one, state);
    assertThat(memory.find(one)).containsSame(state);
    assertThat(memory.find(other)).isEmpty();
  }

  @Test
  void unreferencedCursor_isForgotten() {
    for (int i = 0; i < 1_000; i++) {
      memory.put(new Slice.After(ID), state());
    }
    Slice.After held = new Slice.After(ID);
    await()
        .untilAsserted(() -> {
          System.gc();
          memory.put(held, state());
          assertThat(memory.size()).isLessThan(500);
        });
    assertThat(memory.find(held)).isPresent();
  }

  @Test
  void deliveredIds_areKeptUpToALimit() {
    int all = DeliveredIds.MAX + 5_000;
    DeliveredIds delivered = DeliveredIds.NONE;
    List<Message> page = new ArrayList<>();
    for (int id = 1; id <= all; id++) {
      page.add(0, message(id * 2L));
      if (page.size() == 100) {
        delivered = delivered.with(page, 10);
        page.clear();
      }
    }
    delivered = delivered.with(page, 10).with(List.of(message(all * 2L - 1)), 10);
    long forgotten = delivered.forgotten();
    assertThat(forgotten).isBetween(9_000L, 11_000L);
    DeliveredIds ids = delivered;
    assertThat(IntStream.rangeClosed((int) forgotten / 2 + 1, all))
        .allMatch(id -> ids.contains(id * 2L));
    assertThat(ids.contains(all * 2L - 1)).isTrue();
    assertThat(ids.contains(all * 2L - 3)).isFalse();
  }
}
