package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.ScriptedNode.Health;
import dev.weir.client.transport.Peers;
import dev.weir.client.transport.PeersConfig;
import dev.weir.client.transport.RegionLink;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.messages.Request;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Epoch;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Timeouts, failure detection and backoff on a deterministic platform in virtual time. */
class VirtualPlatformTest {

  private static final ChannelId CHANNEL = new ChannelId(42);
  private static final MessageId ID = MessageId.of(1_767_225_600_000L, 0, 1, 0);
  private static final int[] NO_STANDBY = {-1};
  private static final long ONE_WAY = FakePlatform.LATENCY_NANOS;

  private final VirtualTime time = new VirtualTime();
  private final FakePlatform platform = new FakePlatform(time, 1);
  private final ScriptedNode first = platform.node("eu-1");
  private final ScriptedNode second = platform.node("eu-2");

  @Test
  void request_isAnswered_onOneThread() {
    WeirClient client = connected();
    TimedOutcome outcome = send(client, 1);
    assertThat(outcome.isThere()).isFalse();
    time.passMillis(1);
    assertThat(outcome.atNanos()).isEqualTo(time.nowNanos());
    assertThat(outcome.isGood()).isTrue();
    assertThat(client.inFlight()).isZero();
  }

  @Test
  void token_neverLeavesTheHostWithoutTls() {
    WeirClient client =
        WeirClient.on(config(first).withCredentials(Payload.of((byte) 1)), platform);
    var answer = client.append(append(1), client.call()).toCompletableFuture();
    time.advance(Duration.ofSeconds(10));
    assertThat(answer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("only over TLS");
    assertThat(first.arrivalNanos()).isEmpty();
  }

  @Test
  void silentNode_isSuspectAfter200Milliseconds_andAnotherOneIsAsked() {
    WeirClient client = connected();
    first.mood(Health.FROZEN);
    long askedNanos = time.nowNanos();
    TimedOutcome outcome = send(client, 1);
    time.advance(Duration.ofSeconds(1));
    // No other node is connected, so a handshake precedes the retry.
    long suspectNanos = askedNanos + TimeUnit.MILLISECONDS.toNanos(200);
    assertThat(second.connectNanos()).containsExactly(suspectNanos + ONE_WAY);
    assertThat(second.arrivalNanos()).containsExactly(suspectNanos + 5 * ONE_WAY);
    assertThat(outcome.atNanos()).isEqualTo(suspectNanos + 6 * ONE_WAY);
    assertThat(outcome.isGood()).isTrue();
  }

  /** Callers run turns and time passes, while the responses wait unread. */
  @Test
  void busyProcess_suspectsNoNode() {
    WeirClient client = connected();
    platform.busy(true);
    List<TimedOutcome> outcomes = new ArrayList<>();
    for (int i = 0; i < 35; i++) {
      outcomes.add(send(client, i));
      time.passMillis(10);
    }
    platform.busy(false);
    time.advance(Duration.ofSeconds(1));
    assertThat(outcomes).allMatch(TimedOutcome::isGood);
    assertThat(first.arrivalNanos()).hasSize(35);
    assertThat(second.connectNanos()).isEmpty();
  }

  @Test
  void answerThatCameInTime_countsAtTheDeadline() {
    WeirClient client = connected();
    platform.busy(true);
    TimedOutcome outcome = send(client, 1);
    time.advance(Duration.ofSeconds(6));
    assertThat(outcome.isGood()).isTrue();
  }

  @Test
  void slowNode_isNotSuspect_butTheDeadlineHolds() {
    WeirClient client = connected();
    first.mood(Health.SLOW);
    long askedNanos = time.nowNanos();
    TimedOutcome outcome = send(client, 1);
    time.advance(Duration.ofSeconds(60));
    assertThat(outcome.atNanos()).isEqualTo(askedNanos + TimeUnit.SECONDS.toNanos(5));
    assertThat(outcome.failure()).contains(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(second.connectNanos()).isEmpty();
  }

  @Test
  void nodeThatIsDown_isRedialledWithBackoff() {
    first.mood(Health.DOWN);
    WeirClient client = on(platform, first);
    TimedOutcome late = send(client, 1);
    time.advance(Duration.ofSeconds(60));
    assertThat(late.failure()).contains(ErrorCode.NOT_CONNECTED);
    assertThat(late.atNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(5));
    List<Long> knocks = first.connectNanos();
    for (int i = 1; i < knocks.size(); i++) {
      long bound = TimeUnit.MILLISECONDS.toNanos(Math.min(3_000, 100 << Math.min(i - 1, 10)));
      assertThat(knocks.get(i) - knocks.get(i - 1)).isBetween(2 * ONE_WAY, bound + 2 * ONE_WAY);
    }
    assertThat(knocks).hasSizeBetween(25, 80);

    first.mood(Health.WELL);
    TimedOutcome found = send(client, 2);
    time.advance(Duration.ofSeconds(4));
    assertThat(found.isGood()).isTrue();
  }

  /** The second contact point does not resolve, and the third is not connected yet. */
  @Test
  void nodeWithoutAWorkerNumber_isSkipped_forTheNextContactWithAnAddress() {
    ScriptedNode third = platform.node("eu-3").naming();
    TimedOutcome name = nameAt(first.contact(), new NodeAddress("lost", 1), third.contact());
    assertThat(name.isGood()).isTrue();
  }

  @Test
  void onlyNodeWithAnAddress_refusesAtOnce_whenItHasNoWorkerNumber() {
    TimedOutcome name = nameAt(first.contact(), new NodeAddress("lost", 1));
    assertThat(name.failure()).contains(ErrorCode.UNAVAILABLE);
  }

  /** Requests an id and waits 10 ms. */
  private TimedOutcome nameAt(NodeAddress... contacts) {
    WeirClient client =
        WeirClient.on(ClientConfig.of(List.of(contacts)).withCallbacks(Runnable::run), platform);
    time.advance(Duration.ofSeconds(1));
    TimedOutcome name = new TimedOutcome(time, client.newMessageIdAsync());
    time.passMillis(10);
    return name;
  }

  @Test
  void idleConnection_isPinged_andGivenUpAsDead() {
    WeirClient client = connected();
    time.advance(Duration.ofMinutes(10));
    assertThat(first.connectNanos()).hasSize(1);
    first.mood(Health.FROZEN);
    time.advance(Duration.ofSeconds(41));
    assertThat(second.connectNanos()).hasSize(1);
    TimedOutcome outcome = send(client, 1);
    time.passMillis(2);
    assertThat(outcome.isGood()).isTrue();
  }

  @Test
  void largeRequest_goesThroughASmallSocket() {
    WeirClient client = connected();
    TimedOutcome outcome = send(client, new Append(CHANNEL, ID, 1, Body.of("x".repeat(5_000))));
    time.advance(Duration.ofSeconds(1));
    assertThat(outcome.isGood()).isTrue();
    assertThat(first.arrivalNanos()).hasSize(1);
  }

  @Test
  void close_endsAtOnce_alsoWithinATurn() {
    WeirClient client = connected();
    first.mood(Health.SLOW);
    TimedOutcome slow = send(client, 1);
    time.passMillis(100);
    client.close();
    assertThat(slow.failure()).contains(ErrorCode.CLIENT_CLOSED);
    assertThat(send(client, 2).failure()).contains(ErrorCode.CLIENT_CLOSED);

    first.mood(Health.WELL);
    WeirClient other = connected();
    List<TimedOutcome> within = new ArrayList<>();
    send(other, 3)
        .then(() -> {
          within.add(send(other, 4));
          other.close();
          within.add(send(other, 5));
        });
    time.passMillis(10);
    assertThat(within)
        .allSatisfy(each -> assertThat(each.failure()).contains(ErrorCode.CLIENT_CLOSED));
    int events = time.trace().size();
    time.advance(Duration.ofMinutes(1));
    assertThat(time.trace()).hasSize(events);
  }

  @Test
  void blockingCall_isRefused_ratherThanWaitingForItself() {
    WeirClient client = connected();
    assertThatThrownBy(() -> client.channel(CHANNEL).latest(1))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void peers_andLinksToAnotherRegion_shareAPlatform() {
    ScriptedNode away = platform.node("us-1");
    Peers peers = Peers.on(PeersConfig.of(new NodeId("eu-1")), platform);
    RegionLink link =
        RegionLink.on(new Region("us"), List.of(away.contact()), Runnable::run, platform);
    peers.learn(table(first, second));
    time.passMillis(10);
    assertThat(link.isReachable()).isTrue();
    Call call = Call.by(Deadline.in(Duration.ofSeconds(1), platform.ticker()));
    TimedOutcome ofPeer = new TimedOutcome(time, peers.ask(new NodeId("eu-2"), append(1), call));
    TimedOutcome ofLink = new TimedOutcome(time, link.handle(append(2), call));
    time.passMillis(10);
    assertThat(ofPeer.isGood()).isTrue();
    assertThat(ofLink.isGood()).isTrue();
    assertThat(second.arrivalNanos()).hasSize(1);
    assertThat(away.arrivalNanos()).hasSize(1);
    peers.close();
    link.close();
  }

  @Test
  void sameSeed_sameTrace() {
    List<String> trace = badDay(7);
    assertThat(trace).hasSizeGreaterThan(1_000).isEqualTo(badDay(7));
    assertThat(trace).isNotEqualTo(badDay(8));
  }

  /** Runs a client of two regions whose nodes fail and recover at random. */
  private static List<String> badDay(long seed) {
    VirtualTime time = new VirtualTime();
    FakePlatform platform = new FakePlatform(time, seed);
    SplittableRandom random = new SplittableRandom(seed);
    ScriptedNode[] home = {platform.node("eu-1"), platform.node("eu-2"), platform.node("eu-3")};
    ScriptedNode[] away = {platform.node("us-1"), platform.node("us-2")};
    ScriptedNode[] all = {home[0], home[1], home[2], away[0], away[1]};
    WeirClient client =
        WeirClient.on(
            config(home).withRegion("us", "us-1:1", "us-2:1").withTimeout(Duration.ofSeconds(2)),
            platform);
    for (int i = 0; i < 1_000; i++) {
      if (random.nextInt(20) == 0) {
        all[random.nextInt(all.length)].mood(
            Health.values()[random.nextInt(Health.values().length)]);
      }
      int number = i;
      TimedOutcome outcome = new TimedOutcome(time, append(i).ask(client, client.call()));
      outcome.then(() -> time.note("request %d: %s".formatted(number, outcome.failure())));
      time.passMillis(random.nextInt(100));
    }
    client.close();
    time.note(client.regions().toString());
    return time.trace();
  }

  private WeirClient connected() {
    WeirClient client = on(platform, first, second);
    time.advance(Duration.ofSeconds(1));
    return client;
  }

  private static WeirClient on(FakePlatform platform, ScriptedNode... nodes) {
    return WeirClient.on(config(nodes), platform);
  }

  private static ClientConfig config(ScriptedNode... nodes) {
    List<NodeAddress> contacts = Arrays.stream(nodes).map(ScriptedNode::contact).toList();
    return ClientConfig.of(contacts).withCallbacks(Runnable::run);
  }

  private static RangeTable table(ScriptedNode... nodes) {
    List<Member> members = Arrays.stream(nodes).map(ScriptedNode::member).toList();
    return RangeTable.of(
        new Region("eu"), new Epoch(1, members.get(0).node()), members, new int[] {0}, NO_STANDBY);
  }

  private static Append append(long author) {
    return new Append(CHANNEL, ID, author, Body.of("hello"));
  }

  private TimedOutcome send(WeirClient client, long author) {
    return send(client, append(author));
  }

  private TimedOutcome send(WeirClient client, Request<Acknowledged> request) {
    return new TimedOutcome(time, request.ask(client, client.call()));
  }
}
