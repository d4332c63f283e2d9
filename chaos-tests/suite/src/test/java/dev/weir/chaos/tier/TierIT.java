package dev.weir.chaos.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.OperatingSystemMXBean;
import dev.weir.chaos.checker.CqlVerdict;
import dev.weir.chaos.checker.history.CqlCall;
import dev.weir.chaos.checker.history.TimeSpan;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.tier.ClusterViews.Change;
import dev.weir.node.TestTimings;
import dev.weir.node.foundation.StopList;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A tier of as many proxies as the machine holds loses its oldest quarter, restarts one by one, and
 * splits, under the load of a driver. {@code -Dweir.tier} sets another size.
 */
@Tag("chaos")
@Isolated("needs the processors")
class TierIT {
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
  private static final int MIN_PROXIES = 16;
  private static final int MAX_PROXIES = 100;
  private static final int PROXIES_PER_PROCESSOR = 8;
  private static final long BYTES_PER_PROXY = 1L << 30;
  private static final int RANGES = 4_096;

  /** About ten seconds of the load. */
  private static final int WRITES_IN_SPLIT = 200;

  private static final String RESTART = "rolling restart";

  @AutoClose private final StopList started = new StopList();

  /** The running proxies, the oldest first. */
  private final List<NodePlan> running = new ArrayList<>();

  private final Map<String, TimeSpan> phases = new LinkedHashMap<>();
  private ProxyTier tier;
  private ClusterViews views;
  private TierLoad load;

  private static int size() {
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    long fitting = Math.min(PROXIES_PER_PROCESSOR * PROCESSORS, memory / BYTES_PER_PROXY);
    return Integer.getInteger("weir.tier", Math.clamp(fitting, MIN_PROXIES, MAX_PROXIES));
  }

  @Test
  void tier_keepsItsMembersAndItsDriver_throughKillsRestartsAndASplit(@TempDir Path directory)
      throws Throwable {
    tier = new ProxyTier(size(), directory, started);
    views = new ClusterViews(tier);
    List<NodePlan> all = tier.proxies();
    join(all.subList(0, 1));
    tier.addRule(all.getFirst(), "first");
    load = started.add(new TierLoad(all.getFirst(), directory));
    phase("start", this::startTheRest);
    phase("kill", this::killTheOldestQuarter);
    phase(RESTART, this::restartOneByOne);
    phase("split", this::splitAndHeal);

    List<NodeMetrics> metrics = awaitOneTable();
    CqlVerdict verdict = load.finish();
    views.expect("end", Change.JOIN, running);
    double forwarded =
        metrics.stream()
            .mapToDouble(each -> each.sum("weir_route_requests_total{way=\"sent_on\""))
            .sum();
    System.out.printf("%d proxies, %.0f forwarded; %s%n", all.size(), forwarded, verdict.summary());
    SoftAssertions softly = new SoftAssertions();
    softly.assertThat(views.violations()).as("views without a cause").isEmpty();
    softly.assertThat(callsOf(RESTART)).as(RESTART).anyMatch(CqlCall::isWrite);
    softly.assertThat(failed(callsOf(RESTART))).as("failures in the " + RESTART).isEmpty();
    softly.assertThat(failed(load.calls())).as("failed reads").noneMatch(CqlCall::isRead);
    softly.assertThat(verdict.breaches()).isEmpty();
    softly.assertThat(forwarded).as("reads that went to their owner").isPositive();
    softly.assertAll();
  }

  /** A phase ends when the driver uses every proxy again. */
  private void phase(String name, Executable steps) throws Throwable {
    long from = System.nanoTime();
    try {
      steps.execute();
      load.awaitAnswersOf(tier.proxies());
    } finally {
      long to = System.nanoTime();
      phases.put(name, new TimeSpan(from, to));
      List<CqlCall> calls = callsOf(name);
      System.out.printf(
          "%s: %d s, %d calls, %d failed, %d views without a cause so far%n",
          name,
          Duration.ofNanos(to - from).toSeconds(),
          calls.size(),
          failed(calls).size(),
          views.violations().size());
    }
  }

  /** Starts a proxy for each processor at a time, because more would starve the running ones. */
  private void join(List<NodePlan> proxies) throws IOException {
    for (List<NodePlan> wave :
        proxies.stream().gather(Gatherers.windowFixed(PROCESSORS)).toList()) {
      tier.start(wave);
      running.addAll(wave);
      views.expect("start of " + wave.getFirst().id(), Change.JOIN, running);
    }
  }

  private void startTheRest() throws IOException {
    List<NodePlan> all = tier.proxies();
    join(all.subList(1, all.size()));
    load.start(all.size());
    awaitRules("first");
  }

  private void awaitLeave(String step, List<NodePlan> ended) throws IOException {
    running.removeAll(ended);
    views.forget(ended);
    views.expect(step, Change.LEAVE, running);
  }

  private List<NodePlan> oldestQuarter() {
    return List.copyOf(running.subList(0, Math.ceilDiv(running.size(), 4)));
  }

  private void killTheOldestQuarter() throws IOException {
    List<NodePlan> victims = oldestQuarter();
    tier.kill(victims);
    awaitLeave("kill", victims);
    load.awaitAnswersOf(running);
    join(victims);
  }

  /** The oldest goes first, so the cluster loses its coordinator at almost every step. */
  private void restartOneByOne() throws IOException {
    for (NodePlan proxy : List.copyOf(running)) {
      tier.stop(proxy);
      awaitLeave("stop of " + proxy.id(), List.of(proxy));
      join(List.of(proxy));
    }
    awaitRules("first");
  }

  /** The smaller side has the coordinator, and each side gets a rule of its own. */
  private void splitAndHeal() throws IOException {
    List<NodePlan> minority = oldestQuarter();
    List<NodePlan> majority = running.subList(minority.size(), running.size());
    tier.split(minority, majority);
    views.expect("split", Change.LEAVE, minority);
    views.expect("split", Change.LEAVE, majority);
    tier.addRule(minority.getFirst(), "minority");
    tier.addRule(majority.getFirst(), "majority");
    load.awaitWrites(WRITES_IN_SPLIT);
    views.expect("split", Change.LEAVE, minority);
    views.expect("split", Change.LEAVE, majority);

    tier.heal();
    views.expect("heal", Change.JOIN, running);
    awaitRules("first", "minority", "majority");
  }

  private void awaitRules(String... names) {
    for (NodePlan proxy : running) {
      await("the rules of " + proxy.id())
          .pollDelay(Duration.ZERO)
          .atMost(TestTimings.EVENTUALLY)
          .untilAsserted(() -> assertThat(tier.rules(proxy)).containsExactlyInAnyOrder(names));
    }
  }

  /** Waits until all proxies use one range table, in which each of them owns ranges. */
  private List<NodeMetrics> awaitOneTable() {
    return await("one range table")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .atMost(TestTimings.EVENTUALLY)
        .until(
            () -> running.stream().map(tier::metrics).toList(),
            all ->
                all.stream().allMatch(each -> each.owned() > 0 && each.members() == all.size())
                    && all.stream().mapToLong(NodeMetrics::epoch).distinct().count() == 1
                    && all.stream().mapToLong(NodeMetrics::owned).sum() == RANGES);
  }

  /** Returns the calls that started in a phase. */
  private List<CqlCall> callsOf(String phase) {
    TimeSpan span = phases.get(phase);
    return load.calls().stream()
        .filter(call -> call.span().startedNanos() >= span.startedNanos())
        .filter(call -> call.span().startedNanos() < span.endedNanos())
        .toList();
  }

  private static List<CqlCall> failed(List<CqlCall> calls) {
    return calls.stream().filter(call -> !call.isOk()).toList();
  }
}
