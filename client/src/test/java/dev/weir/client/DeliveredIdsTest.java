package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Body;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeliveredIdsTest {

  private static Message message(long id) {
    return Message.created(new MessageId(id), 7, Body.of("x"));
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
