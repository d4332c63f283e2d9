package dev.weir.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Answer;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Delete;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Request;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.node.database.SharedCassandra;
import dev.weir.node.sockets.Loops;
import dev.weir.node.store.CqlStore;
import dev.weir.node.store.SettableWall;
import dev.weir.node.store.StoreConnection;
import dev.weir.node.store.StoreEvents;
import dev.weir.node.store.StoreSettings;
import dev.weir.node.store.StoreSubject;
import dev.weir.topology.NodeAddress;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A channel of twenty buckets on the real store, while a tenth of all statements fail, before or
 * after they took effect. Walks over the channel show what was acknowledged, and nothing that was
 * deleted. The simulator cannot show this: its store has no buckets.
 */
@Tag("long")
@Tag("longest")
class BucketsUnderFaultsIT {

  private static final long SEED = 1;
  private static final int ROUNDS = 60;
  private static final int ATTEMPTS = 200;
  private static final int PAGE = 3;
  private static final long SPAN_MINUTES = Duration.ofDays(200).toMinutes();

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final SettableWall wall = new SettableWall(Instant.parse("2026-06-06T12:00:00Z"));
  private final NavigableSet<MessageId> kept = new TreeSet<>();

  /** Messages whose latest write failed: a page may show them or not. */
  private final Set<MessageId> inDoubt = new HashSet<>();

  private StoreSubject channel;

  @Test
  void walks_showWhatWasAcknowledged() {
    SharedCassandra database = SharedCassandra.get();
    try (DatabaseProxy faults =
            DatabaseProxy.start(new InetSocketAddress(database.host(), database.port()), SEED);
        // The stand-in has the driver speak the version that the proxy reads.
        ScyllaStandIn front =
            ScyllaStandIn.before(
                new InetSocketAddress(faults.address().host(), faults.address().port()));
        CqlStore store = open(front.address())) {
      channel = new StoreSubject(store, wall, System::nanoTime);
      faults.spoil(0.1);
      for (int round = 0; round < ROUNDS; round++) {
        append();
        append();
        deleteOne();
        assertWhole(walkDown());
        assertWhole(walkUp());
        wall.advance(Duration.ofHours(6));
      }
      assertThat(faults.told()).isGreaterThan(ROUNDS);
      assertThat(kept).hasSizeGreaterThan(ROUNDS / 4);
    }
  }

  private CqlStore open(NodeAddress address) {
    StoreConnection connection =
        StoreConnection.of(List.of(address), "eu", "buckets_under_faults")
            .creating(Map.of("eu", 1))
            .timingOutAfter(Duration.ofSeconds(10));
    return CqlStore.open(
        StoreSettings.of(connection),
        wall,
        System::nanoTime,
        StoreEvents.NONE,
        Loops.start("weir-buckets-test"),
        new SimpleMeterRegistry());
  }

  private MessageId anyId() {
    return channel.idAgo(
        Duration.ofMinutes(1 + random.nextLong(SPAN_MINUTES)), random.nextInt(1_000));
  }

  private void append() {
    MessageId id = anyId();
    Request<?> write =
        random.nextBoolean()
            ? channel.appendOf(id)
            : new AppendAll(channel.channel(), List.of(StoreSubject.messageOf(id)));
    (attempt(write).isPresent() ? kept : inDoubt).add(id);
  }

  private void deleteOne() {
    MessageId id = kept.ceiling(anyId());
    if (id != null) {
      kept.remove(id);
      if (attempt(new Delete(channel.channel(), id, wall.micros())).isEmpty()) {
        inDoubt.add(id);
      }
    }
  }

  private List<Message> walkDown() {
    List<Message> all = new ArrayList<>();
    for (Optional<? extends Slice> next = Optional.of(Slice.newest()); next.isPresent(); ) {
      Page page = page(next.get());
      all.addAll(page.messages());
      next = page.older();
    }
    return all.reversed();
  }

  private List<Message> walkUp() {
    List<Message> all = new ArrayList<>();
    Page page = page(new Slice.After(MessageId.MIN));
    while (!page.messages().isEmpty() || page.partial()) {
      all.addAll(page.messages().reversed());
      page = page(page.newer().orElseThrow());
    }
    return all;
  }

  private void assertWhole(List<Message> oldestFirst) {
    assertThat(oldestFirst.stream().filter(message -> !inDoubt.contains(message.id())))
        .containsExactlyElementsOf(kept.stream().map(StoreSubject::messageOf).toList());
  }

  private Page page(Slice slice) {
    return Stream.generate(() -> attempt(new History(channel.channel(), slice, PAGE)))
        .limit(ATTEMPTS)
        .flatMap(Optional::stream)
        .findFirst()
        .orElseThrow();
  }

  private <A extends Answer> Optional<A> attempt(Request<A> request) {
    try {
      return Optional.of(channel.ask(request));
    } catch (WeirException _) {
      return Optional.empty();
    }
  }
}
