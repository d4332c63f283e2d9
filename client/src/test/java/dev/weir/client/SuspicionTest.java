package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Frozen nodes, whose connections stay open but silent. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class SuspicionTest extends RegionFixture {

  private static final Duration SUSPECT_AFTER = Duration.ofMillis(200);

  private final FakeNode owner = node("eu-1", FakeNode.ACKNOWLEDGE);
  private final FakeNode standby = node("eu-2", FakeNode.ACKNOWLEDGE);

  @Test
  void frozenOwner_theStandbyServes_untilTheOwnerResponds() throws Exception {
    WeirClient client = connectedToBoth(SUSPECT_AFTER);
    owner.freeze();

    long begin = System.nanoTime();
    answer(send(client, 7));
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(5));
    assertThat(flagsOf(standby, 7)).containsExactly(true);

    answer(send(client, 8));
    assertThat(flagsOf(standby, 8)).containsExactly(true);

    owner.thaw();
    untilServedBy(owner, client);
    answer(send(client, 9));
    assertThat(flagsOf(owner, 9)).containsExactly(false);
    assertThat(owner.peers()).hasSize(1);
    assertThat(client.inFlight()).isZero();
  }

  @Test
  void onlyConnectedNodeFreezes_theStandbyIsDialled() throws Exception {
    owner.publish(table(1, owner, standby));
    WeirClient client = connect(impatient(SUSPECT_AFTER, owner));
    answer(send(client, 6));
    assertThat(standby.peers()).isEmpty();
    owner.freeze();
    answer(send(client, 7));
    assertThat(flagsOf(standby, 7)).containsExactly(true);
  }

  @Test
  void frozenContact_withoutAnyTable_theNextContactServes() throws Exception {
    WeirClient client = connect(impatient(SUSPECT_AFTER, owner, standby));
    answer(send(client, 6));
    owner.freeze();
    answer(send(client, 7));
    assertThat(flagsOf(standby, 7)).containsExactly(false);
    answer(send(client, 8));
    assertThat(flagsOf(standby, 8)).containsExactly(false);
  }

  @Test
  void oneNodeAlone_isWaitedFor() throws Exception {
    owner.publish(table(1, owner));
    WeirClient client = connect(impatient(Duration.ofMillis(10), owner));
    answer(send(client, 6));
    owner.freeze();
    CompletableFuture<Acknowledged> before = send(client, 7);
    // The node is suspect before this deadline. The next request waits too.
    assertFails(send(client, append(1), Duration.ofMillis(500)), ErrorCode.DEADLINE_EXCEEDED);
    CompletableFuture<Acknowledged> after = send(client, 8);

    owner.thaw();

    answer(before);
    answer(after);
    assertThat(flagsOf(owner, 7)).containsExactly(false);
    assertThat(flagsOf(owner, 8)).containsExactly(false);
    assertThat(owner.peers()).hasSize(1);
  }

  @Test
  void suspectsAnswer_isTakenIfItComesFirst_andTheOthersIsDropped() throws Exception {
    List<RequestFrame> held = new CopyOnWriteArrayList<>();
    WeirClient client = connectedToBoth(SUSPECT_AFTER);
    standby.script((peer, frame) -> held.add(frame));
    owner.freeze();
    CompletableFuture<Acknowledged> answer = send(client, 7);
    await().until(() -> held.size() == 1);

    owner.thaw();

    answer(answer);
    standby.lastPeer().answer(held.get(0).id(), new Acknowledged());
    answer(send(client, 8));
    assertThat(client.inFlight()).isZero();
    assertThat(standby.lastPeer().hasEnded()).isFalse();
  }

  @Test
  void suspectsRefusal_doesNotCountWhileAnotherIsAsked() throws Exception {
    List<RequestFrame> held = new CopyOnWriteArrayList<>();
    WeirClient client = connectedToBoth(SUSPECT_AFTER);
    standby.script((peer, frame) -> held.add(frame));
    owner.script((peer, frame) ->
        peer.reply(frame.id(), new Reply.Refused(ErrorCode.UNAVAILABLE, "frozen", Duration.ZERO)));
    owner.freeze();
    CompletableFuture<Acknowledged> answer = send(client, 7);
    await().until(() -> held.size() == 1);

    owner.thaw();
    await().until(() -> owner.requests().stream().anyMatch(frame -> isBy(frame, 7)));
    assertFails(send(client, 8), ErrorCode.UNAVAILABLE);

    standby.lastPeer().answer(held.get(0).id(), new Acknowledged());
    answer(answer);
  }

  @Test
  void refusalOfTheOtherNode_isNotKeptBackForASilentOne() throws Exception {
    WeirClient client = connectedToBoth(SUSPECT_AFTER);
    standby.script((peer, frame) ->
        peer.reply(frame.id(), new Reply.Refused(ErrorCode.OVERLOADED, "busy", Duration.ZERO)));
    owner.freeze();
    // The frozen node may still apply the write.
    assertFails(send(client, 7), ErrorCode.OUTCOME_UNKNOWN);
    assertFails(send(client, new Get(CHANNEL, ID), SOON), ErrorCode.OVERLOADED);
    assertThat(client.inFlight()).isZero();
  }

  @Test
  void suspectThatBreaks_leavesItsRequestsToTheSecondNode() throws Exception {
    List<RequestFrame> held = new CopyOnWriteArrayList<>();
    WeirClient client = connectedToBoth(SUSPECT_AFTER);
    standby.script((peer, frame) -> held.add(frame));
    owner.freeze();
    CompletableFuture<Acknowledged> answer = send(client, 7);
    await().until(() -> held.size() == 1);

    owner.lastPeer().reset();

    // A reconnect shows that the client has noticed the closed connection.
    await()
        .untilAsserted(() -> {
          send(client, 8);
          assertThat(owner.peers()).hasSize(2);
        });
    standby.lastPeer().answer(held.get(0).id(), new Acknowledged());
    answer(answer);
    assertThat(flagsOf(standby, 7)).containsExactly(true);
  }

  @Test
  void slowNodeThatAnswersPings_isNotSuspect() throws Exception {
    List<RequestFrame> held = new CopyOnWriteArrayList<>();
    WeirClient client = connectedToBoth(Duration.ofSeconds(1));
    owner.script((peer, frame) -> held.add(frame));
    CompletableFuture<Acknowledged> answer = send(client, 7);
    long before = owner.pings();
    await().atMost(SOON).until(() -> owner.pings() >= before + 3);

    owner.lastPeer().answer(held.get(0).id(), new Acknowledged());

    answer(answer);
    assertThat(flagsOf(standby, 7)).isEmpty();
  }

  /** The frozen node's window is two requests, so eight are queued. */
  @Test
  void backlogOfAStalledNode_movesToANewNode() throws Exception {
    owner.onHello(owner.welcoming(2));
    int port = FakeNode.unusedAddress().port();
    WeirClient client = connect(impatient(SUSPECT_AFTER, owner, port));
    answer(send(client, 6));
    owner.freeze();
    List<CompletableFuture<Acknowledged>> asked = askTen(client);
    awaitSuspicion(client);

    FakeNode comes = closing(new FakeNode("eu-3", FakeNode.ACKNOWLEDGE, port));

    for (CompletableFuture<Acknowledged> each : asked) {
      answer(each);
    }
    assertThat(comes.requests()).hasSizeGreaterThanOrEqualTo(10);
  }

  @Test
  void requestsOfASilentDrainingNode_moveToANewNode() throws Exception {
    int port = FakeNode.unusedAddress().port();
    WeirClient client = connect(impatient(SUSPECT_AFTER, owner, port));
    answer(send(client, 6));
    owner.script(FakeNode.SILENCE);
    List<CompletableFuture<Acknowledged>> asked = askTen(client);
    await().until(() -> owner.requests().size() == 11);
    owner.freeze();
    owner.lastPeer().reply(0, draining());
    // The client reconnects, and that connection is silent too.
    awaitSuspicion(client);

    FakeNode comes = closing(new FakeNode("eu-3", FakeNode.ACKNOWLEDGE, port));

    for (CompletableFuture<Acknowledged> each : asked) {
      answer(each);
    }
    assertThat(comes.requests()).hasSizeGreaterThanOrEqualTo(10);
  }

  private static List<CompletableFuture<Acknowledged>> askTen(WeirClient client) {
    return IntStream.range(0, 10).mapToObj(i -> send(client, i)).toList();
  }

  /** Waits for three times the suspicion timeout. */
  private static void awaitSuspicion(WeirClient client) {
    assertThat(failure(send(client, append(1), SUSPECT_AFTER.multipliedBy(3))).code())
        .isIn(ErrorCode.DEADLINE_EXCEEDED, ErrorCode.NOT_CONNECTED);
  }

  private static ClientConfig impatient(Duration suspectAfter, FakeNode node, int port) {
    ClientConfig config = impatient(suspectAfter, node);
    NodeAddress later = new NodeAddress(node.address().host(), port);
    return ClientConfig.of(List.of(node.address(), later))
        .withTimeout(config.timeout())
        .withConnecting(config.connecting());
  }

  /** A client that contacts the standby and discovers the owner. */
  private WeirClient connectedToBoth(Duration suspectAfter) throws Exception {
    standby.publish(table(1, owner, standby));
    WeirClient client = connect(impatient(suspectAfter, standby));
    untilServedBy(owner, client);
    return client;
  }
}
