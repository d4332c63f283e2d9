package dev.weir.chaos.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.cluster.cqlproxy.AppendDelayProxy;
import dev.weir.chaos.cluster.cqlproxy.DatabaseFaultProxy;
import dev.weir.client.Channel;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.WeirException;
import dev.weir.topology.Region;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/**
 * Followers must receive each acknowledged message exactly once. Ten writers append 30,000 messages
 * ({@code -Dweir.followers.messages}) through three nodes. Half are delayed by 20 ms and half by
 * 700 ms, so many are stored out of id order.
 */
@Tag("long")
@Tag("longest")
class FollowersIT {

  /** Below the ephemeral port range. */
  private static final int BASE_PORT = 24_000 + (int) (ProcessHandle.current().pid() % 500) * 4;

  private static final String DATABASE = "127.10.0." + (1 + ProcessHandle.current().pid() % 250);
  private static final long CHANNEL = 42;
  private static final int NODES = 3;
  private static final int WRITERS = 10;
  private static final int IN_FLIGHT_EACH = 50;
  private static final int POLL_MILLIS = 200;
  private static final int PAGE = 1_000;
  private static final int MESSAGES = Integer.getInteger("weir.followers.messages", 30_000);

  /** A message that is two minutes late may take half a minute more. */
  private static final Duration LAST_ONES = Duration.ofSeconds(60);

  private static final List<Duration> DELAYS =
      List.of(Duration.ofMillis(20), Duration.ofMillis(700));

  /** The adaptive limit would mistake the delayed appends for overload. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "database.request-timeout",
          "10s",
          "limits.adaptive",
          "false",
          "failover.slow-call",
          "10s",
          "failover.silence",
          "10s",
          "failover.local-limit",
          "10s",
          "cluster.failure-timeout",
          "20s");

  private static final List<String> NODE_FLAGS =
      List.of(
          DatabaseFaultProxy.NODE_FLAG,
          "-XX:+UseSerialGC",
          "-Ddatastax-java-driver.advanced.heartbeat.timeout=10s");

  /** On a saturated machine, resending to another node would only multiply the load. */
  private static final ClientConfig.Connecting CONNECTING =
      new ClientConfig.Connecting(
          Duration.ofSeconds(15),
          Duration.ofSeconds(5),
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          Duration.ofSeconds(10),
          Duration.ofSeconds(10));

  private final Set<MessageId> acknowledged = ConcurrentHashMap.newKeySet();
  private final Map<ErrorCode, Integer> failed = new ConcurrentHashMap<>();
  private final CountDownLatch over = new CountDownLatch(1);

  /** The messages received by a reader that follows {@link Page#newer}. */
  private static final class Follower {

    private final Set<MessageId> seen = ConcurrentHashMap.newKeySet();
    private final AtomicLong repeated = new AtomicLong();

    /** Messages that came after others with greater ids. */
    private final AtomicLong late = new AtomicLong();

    private MessageId greatest = MessageId.MIN;

    void take(Page page) {
      MessageId before = greatest;
      for (Message message : page.messages()) {
        MessageId id = message.id();
        repeated.addAndGet(seen.add(id) ? 0 : 1);
        late.addAndGet(id.compareTo(before) < 0 ? 1 : 0);
        greatest = id.compareTo(greatest) > 0 ? id : greatest;
      }
    }
  }

  @Test
  void followers_getEachAcknowledgedMessageOnce(@TempDir Path directory, TestReporter reporter)
      throws Exception {
    List<NodePlan> nodes =
        IntStream.range(0, NODES)
            .mapToObj(i -> NodePlan.local("eu-" + (i + 1), BASE_PORT + i))
            .toList();
    RegionPlan plan = new RegionPlan(new Region("eu"), 0, DATABASE, nodes);
    try (AppendDelayProxy database = AppendDelayProxy.before(plan, DELAYS, 1);
        LocalCluster cluster =
            LocalCluster.start(
                List.of(plan.with(settings(database))),
                ClusterTuning.FAST.withNodeJvm(NODE_FLAGS),
                directory,
                step -> {});
        Clients clients = Clients.of(nodes);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      clients.all().getFirst().channel(CHANNEL).append(0, "the first message");
      List<Follower> followers = follow(clients.all(), threads);
      try {
        write(clients.all(), threads);
        await()
            .atMost(LAST_ONES)
            .until(() -> followers.stream().allMatch(each -> each.seen.containsAll(acknowledged)));
      } finally {
        over.countDown();
      }
      reporter.publishEntry(
          Map.of(
              "acknowledged", Integer.toString(acknowledged.size()),
              "failed", failed.toString(),
              "late", followers.stream().map(each -> each.late.toString()).toList().toString()));
      assertThat(acknowledged).hasSizeGreaterThanOrEqualTo(MESSAGES);
      assertThat(followers)
          .allSatisfy(each -> {
            assertThat(each.late).hasPositiveValue();
            assertThat(each.repeated).hasValue(0);
          });
    }
  }

  private static Map<String, String> settings(AppendDelayProxy database) {
    Map<String, String> all = new HashMap<>(SETTINGS);
    all.putAll(database.settings());
    return all;
  }

  private List<Follower> follow(List<WeirClient> clients, ExecutorService threads) {
    List<Follower> followers = new ArrayList<>();
    for (WeirClient client : clients) {

      Follower follower = new Follower();
      followers.add(follower);
      var _ = threads.submit(() -> follow(client.session().channel(CHANNEL), follower));
    }
    return followers;
  }

  private Page follow(Channel channel, Follower follower) throws InterruptedException {
    Page page = channel.latest(PAGE);
    follower.take(page);
    while (!over.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      try {
        page = channel.page(page.newer().orElseThrow(), PAGE);
        follower.take(page);
      } catch (WeirException _) {
        // Retry from the same cursor.
      }
    }
    return page;
  }

  private void write(List<WeirClient> clients, ExecutorService threads) throws Exception {
    List<Future<Boolean>> writers = new ArrayList<>();
    for (int author = 1; author <= WRITERS; author++) {
      Channel channel = clients.get(author % clients.size()).channel(CHANNEL);
      long own = author;
      writers.add(threads.submit(() -> write(channel, own)));
    }
    for (Future<Boolean> writer : writers) {
      assertThat(writer.get()).isTrue();
    }
  }

  /** Appends as fast as the nodes accept. Returns whether all responses arrived. */
  private boolean write(Channel channel, long author) throws InterruptedException {
    Semaphore handler = new Semaphore(IN_FLIGHT_EACH);
    for (int i = 0; acknowledged.size() < MESSAGES && i < MESSAGES; i++) {
      handler.acquire();
      var _ =
          channel
              .appendAsync(author, "message " + i)
              .whenComplete((id, failure) -> {
                if (failure == null) {
                  acknowledged.add(id);
                } else {
                  failed.merge(WeirException.of(failure).code(), 1, Integer::sum);
                }
                handler.release();
              });
    }
    return handler.tryAcquire(IN_FLIGHT_EACH, LAST_ONES.toSeconds(), TimeUnit.SECONDS);
  }

  /** One client per node; each discovers the other nodes. */
  private record Clients(List<WeirClient> all) implements AutoCloseable {

    static Clients of(List<NodePlan> nodes) {
      return new Clients(
          nodes.stream()
              .map(node ->
                  WeirClient.connect(
                      ClientConfig.of(List.of(node.listen()))
                          .withConnecting(CONNECTING)
                          .withTimeout(Duration.ofSeconds(15))))
              .toList());
    }

    @Override
    public void close() {
      all.forEach(WeirClient::close);
    }
  }
}
