package dev.weir.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.node.VirtualTime;
import dev.weir.node.chat.store.Store;
import dev.weir.node.chat.store.memory.InMemoryStore;
import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.PipelineTimer;
import dev.weir.node.region.failover.BreakerState;
import dev.weir.node.region.ownership.SharedMap;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.config.NodePlatform;
import dev.weir.node.server.wiring.NodeCore;
import dev.weir.topology.ChannelId;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idle node's timer sleeps, yet timeouts and probes keep their times. Runs on virtual time. */
class IdleNodeTest {

  private final VirtualTime time = new VirtualTime();
  private final List<Long> probeNanos = new ArrayList<>();
  private final List<Long> readNanos = new ArrayList<>();
  private Set<String> hanging = Set.of();
  private final VirtualNode node =
      new VirtualNode(1, time, new VirtualNetwork(time, 1), new VirtualRegion(), store());

  private Store store() {
    Store store = new InMemoryStore(time, time, Duration.ofSeconds(60));
    return (Store)
        Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (_, method, arguments) -> {
              if (method.getName().equals("probe")) {
                probeNanos.add(time.nanos());
              } else if (method.getName().equals("history")) {
                readNanos.add(time.nanos());
              } else if (method.getName().equals("spansRegions")) {
                return true;
              }
              return hanging.contains(method.getName())
                  ? new CompletableFuture<>()
                  : method.invoke(store, arguments);
            });
  }

  private void pass(long millis) {
    time.advance(Duration.ofMillis(millis));
  }

  @BeforeEach
  void untilJustAfterAProbe() {
    pass(5_000);
    probeNanos.clear();
    while (probeNanos.isEmpty()) {
      pass(1);
    }
  }

  /** A timer that ticks every 20 ms would send them 160 ms apart. */
  @Test
  void theTimerSleepsFromProbeToProbe() {
    pass(1_500);
    assertThat(probeNanos).hasSize(11);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30, 70, 140})
  void aRequestThatEndsTheSleep_timesOutWithinOneTick(int sleptMillis) {
    pass(sleptMillis);
    hanging = Set.of("history");
    var read = new History(new ChannelId(42), Slice.newest(), 50);
    Call call = Call.by(Deadline.in(Duration.ofMillis(65), time));
    CompletableFuture<?> answer = node.core().handler().handle(read, call).toCompletableFuture();
    pass(64);
    assertThat(answer).isNotDone();
    time.advance(PipelineTimer.TICK);
    assertThat(WeirException.of(answer.exceptionNow()).code())
        .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
  }

  @Test
  void aFrozenDatabase_opensTheBreaker_400MillisAfterTheFirstUnansweredProbe() {
    hanging = Set.of("probe");
    pass(150 + 370);
    assertThat(breaker()).isEqualTo(BreakerState.CLOSED);
    pass(30);
    assertThat(breaker()).isEqualTo(BreakerState.OPEN);
  }

  @Test
  void aRepairAfterAnOutage_readsOncePerTick() {
    hanging = Set.of("probe");
    pass(1_000);
    for (int channel = 1; channel <= 50; channel++) {
      var read = new History(new ChannelId(channel), Slice.newest(), 50);
      var _ = node.core().handler().handle(read, Call.by(Deadline.in(Duration.ofSeconds(1), time)));
    }
    pass(1_000);
    readNanos.clear();
    hanging = Set.of();
    pass(120_000);
    assertThat(readNanos).hasSize(50);
    assertThat(Duration.ofNanos(readNanos.getLast() - readNanos.getFirst()))
        .isEqualTo(PipelineTimer.TICK.multipliedBy(49));
  }

  private void untilIdle() {
    time.advance(Activity.PERIOD.multipliedBy(4));
    assertThat(node.core().activity().isIdle()).isTrue();
    probeNanos.clear();
  }

  /** In a minute, the probes take 24 firings, and the polls of the overrides 30. */
  @Test
  void anIdleNodeWithoutPeers_firesAboutOneTimerASecond() {
    var clock = new VirtualTime();
    var region = new VirtualRegion();
    NodeConfig config = NodeConfig.read(Optional.empty(), Map.of(), Map.of());
    SharedMap map =
        SharedMap.join(config.cluster(), config.identity().region(), config.identity().node());
    var store = new InMemoryStore(clock, clock, Duration.ofSeconds(60));
    var platform =
        new NodePlatform(
            new VirtualNetwork(clock, 1),
            _ -> clock.scheduler(),
            store,
            Optional.of(new NodePlatform.Chat(store, region)),
            region,
            map,
            new SimpleMeterRegistry());
    NodeCore alone = NodeCore.start(config, platform);
    alone.announce(config.server().listen(), config.adminListen());
    clock.advance(Duration.ofMinutes(1));
    long before = clock.firings();

    clock.advance(Duration.ofMinutes(1));

    assertThat(clock.firings() - before).isBetween(54L, 70L);
    alone.drain(true);
    clock.advance(Duration.ZERO);
    assertThat(alone.membership().isDraining()).isTrue();
  }

  @Test
  void theFirstRequestAfterIdleness_timesOutInTime_andRestoresTheProbes() {
    untilIdle();

    aRequestThatEndsTheSleep_timesOutWithinOneTick(0);
    pass(1_500);

    assertThat(probeNanos).hasSizeGreaterThanOrEqualTo(10);
  }

  @Test
  void anIdleNode_findsAFrozenDatabase_andStaysActiveMeanwhile() {
    untilIdle();
    hanging = Set.of("probe");

    pass(5_500);
    assertThat(breaker()).isEqualTo(BreakerState.OPEN);
    pass(60_000);
    assertThat(node.core().activity().isIdle()).isFalse();
  }

  /** No probe has found the outage yet. */
  @Test
  void withTwoRegions_theFirstRequestAfterIdleness_failsOver() {
    var network = new VirtualNetwork(time, 1);
    var us = Map.of("id", "us-1", "region", "us", "ids.region", "1");
    var eu = Map.of("id", "eu-1", "region", "eu", "regions.peers", "us/1 = 127.0.0.1:7402");
    Store remote = new InMemoryStore(time, time, Duration.ofSeconds(60));
    var _ = new VirtualNode(2, us, time, network, new VirtualRegion(), remote);
    NodeCore core = new VirtualNode(1, eu, time, network, new VirtualRegion(), store()).core();
    time.advance(Activity.PERIOD.multipliedBy(4));
    assertThat(core.activity().isIdle()).isTrue();

    hanging = Set.of("probe", "history");
    var read = new History(new ChannelId(42), Slice.newest(), 50);
    var answer = core.handler().handle(read, Call.by(Deadline.in(Duration.ofSeconds(2), time)));
    pass(600);

    assertThat(answer).isCompleted();
  }

  @Test
  void aChangeOfTheMembers_endsTheIdleness() {
    untilIdle();

    node.core().drain(true);
    pass(200);

    assertThat(node.core().activity().isIdle()).isFalse();
  }

  private BreakerState breaker() {
    return node.core().failover().regions().getFirst().state();
  }
}
