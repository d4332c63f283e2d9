package dev.weir.chaos.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.weir.chaos.checker.CqlCheck;
import dev.weir.chaos.checker.CqlVerdict;
import dev.weir.chaos.checker.history.CqlCall;
import dev.weir.chaos.checker.history.CqlHistory;
import dev.weir.chaos.checker.history.Outcome;
import dev.weir.chaos.checker.history.TimeSpan;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.workload.cql.CqlApplication;
import dev.weir.chaos.workload.cql.CqlLoad;
import dev.weir.node.TestTimings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One Java driver with {@link CqlLoad}'s writers and readers. Every 5 s, a burst of identical reads
 * also reaches all proxies, which forward them to their owner.
 */
final class TierLoad implements AutoCloseable {
  private static final Duration THINK = Duration.ofMillis(200);
  private static final int CALLERS = 4;
  private static final int BURST_PER_PROXY = 8;
  private static final int BURST_SECONDS = 5;

  /** Without a routing key, the driver takes the proxies in turn. */
  private static final String HOT_READ =
      "SELECT value FROM %s.registers WHERE run = 0 AND key = %d";

  /**
   * A busy machine must not fail a call, or the lookup of a new proxy, which the driver repeats
   * only at its next full refresh. All other settings are the driver's defaults.
   */
  private static final String CONFIG =
      """
      datastax-java-driver.basic {
        contact-points = ["%s"]
        load-balancing-policy.local-datacenter = %s
        request.timeout = 20 seconds
      }
      datastax-java-driver.advanced.control-connection.timeout = 20 seconds
      """;

  private final CqlHistory history = new CqlHistory();
  private final ScheduledExecutorService bursts = Executors.newSingleThreadScheduledExecutor();
  private final CqlApplication application;
  private final CqlLoad load;

  /** Each burst has another key, and so another owner. The writers use no negative key. */
  private long hotKey;

  /** Connects and creates the tables. The driver learns of all other proxies from events. */
  TierLoad(NodePlan contact, Path directory) throws IOException {
    String config = CONFIG.formatted(contact.cql().orElseThrow(), ProxyTier.REGION);
    application =
        CqlApplication.connect(Files.writeString(directory.resolve("driver.conf"), config));
    application.createKeyspace(List.of(ProxyTier.REGION));
    application.createTables();
    load = new CqlLoad(application, 0, history::add, CqlLoad.RECORDED_CALLS, System::nanoTime);
  }

  void start(int proxies) {
    load.startWriters(CALLERS, THINK);
    load.startReaders(CALLERS, THINK);
    int reads = BURST_PER_PROXY * proxies;
    var _ = bursts.scheduleWithFixedDelay(() -> burst(reads), 0, BURST_SECONDS, TimeUnit.SECONDS);
  }

  private void burst(int reads) {
    long key = --hotKey;
    CompletableFuture.allOf(
            Stream.generate(() -> read(key)).limit(reads).toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private CompletableFuture<?> read(long key) {
    long started = System.nanoTime();
    return application
        .session()
        .executeAsync(
            SimpleStatement.newInstance(HOT_READ.formatted(CqlApplication.KEYSPACE, key))
                .setIdempotent(true))
        .thenApply(answer -> answer.getExecutionInfo().getCoordinator().getEndPoint().toString())
        .handle((proxy, error) -> {
          var span = new TimeSpan(started, System.nanoTime());
          Outcome outcome = error == null ? Outcome.OK : Outcome.FAILED;
          String detail = error == null ? proxy : error.toString();
          history.add(new CqlCall(CqlCall.Kind.GET, key, 0, span, outcome, false, false, detail));
          return null;
        })
        .toCompletableFuture();
  }

  /** Waits until each of the proxies has answered a call that starts from here on. */
  void awaitAnswersOf(List<NodePlan> proxies) {
    long from = System.nanoTime();
    List<String> wanted = proxies.stream().map(proxy -> "/" + proxy.cql().orElseThrow()).toList();
    await("the proxies that the driver uses")
        .atMost(TestTimings.EVENTUALLY)
        .untilAsserted(() ->
            assertThat(
                    calls().stream()
                        .filter(call -> call.isOk() && call.span().startedNanos() > from)
                        .map(call -> call.detail().substring(call.detail().indexOf('/')))
                        .distinct())
                .containsAll(wanted));
  }

  /** Waits until so many further writes have succeeded. */
  void awaitWrites(int count) {
    long goal = history.stats(CqlCall::isWrite).answered() + count;
    await("writes")
        .atMost(TestTimings.EVENTUALLY)
        .until(() -> history.stats(CqlCall::isWrite).answered() >= goal);
  }

  List<CqlCall> calls() {
    return history.calls();
  }

  /** Waits for the running calls, reads every row, and checks the history. */
  CqlVerdict finish() {
    bursts.close();
    assertThat(load.sweep()).as("the reads of all rows").isTrue();
    return CqlCheck.of(history);
  }

  @Override
  public void close() {
    bursts.shutdownNow();
    application.close();
    load.close();
  }
}
