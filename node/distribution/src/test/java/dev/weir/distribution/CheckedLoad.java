package dev.weir.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.client.Channel;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** One client that appends to many channels and reads each message back. It repeats no call. */
final class CheckedLoad implements AutoCloseable {

  private static final int CHANNELS = 16;
  private static final long PAUSE_MILLIS = 200;
  private static final int PAGE = 100;

  private final ScheduledExecutorService writers = Executors.newScheduledThreadPool(CHANNELS);
  private final Map<MessageId, String> acknowledged = new ConcurrentHashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong calls = new AtomicLong();
  private final WeirClient client;

  CheckedLoad(ClientConfig config) {
    client = WeirClient.connect(config);
    for (int id = 1; id <= CHANNELS; id++) {
      Channel channel = client.session().channel(id);
      long offset = id * PAUSE_MILLIS / CHANNELS;
      var _ =
          writers.scheduleWithFixedDelay(
              () -> appendAndRead(channel), offset, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void appendAndRead(Channel channel) {
    try {
      String text = "call " + calls.incrementAndGet();
      acknowledged.put(channel.append(7, text), text);
      calls.incrementAndGet();
      assertThat(channel.latest(10).messages()).extracting(Message::content).contains(text);
    } catch (RuntimeException | AssertionError e) {
      failures.add(Instant.now() + " " + e);
    }
  }

  /** Waits for about five more messages per channel. */
  void awaitProgress() {
    int goal = acknowledged.size() + 5 * CHANNELS;
    await()
        .atMost(InstalledNode.PATIENCE)
        .failFast(() -> assertThat(failures).as("failed calls").isEmpty())
        .until(() -> acknowledged.size() >= goal);
  }

  /** Stops writing, and compares the channels' full histories with what was acknowledged. */
  void assertNothingFailedOrLost() {
    writers.close();
    assertThat(failures).as("failed calls").isEmpty();
    List<Message> stored = new ArrayList<>();
    for (int id = 1; id <= CHANNELS; id++) {
      Page page = client.channel(id).latest(PAGE);
      stored.addAll(page.messages());
      while (page.older().isPresent()) {
        page = client.channel(id).page(page.older().get(), PAGE);
        stored.addAll(page.messages());
      }
    }
    assertThat(stored.stream().collect(Collectors.toMap(Message::id, Message::content)))
        .isEqualTo(acknowledged);
  }

  @Override
  public String toString() {
    return "%d calls, %d failed, %d messages"
        .formatted(calls.get(), failures.size(), acknowledged.size());
  }

  @Override
  public void close() {
    writers.close();
    client.close();
  }
}
