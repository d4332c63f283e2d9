package dev.weir.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.MessageNamer;
import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.VirtualTime;
import dev.weir.node.chat.ids.OwnWorkerLease;
import dev.weir.node.chat.ids.ServerSideMessageIds;
import dev.weir.node.chat.ids.WorkerLeaseService;
import dev.weir.node.chat.store.lease.WorkerLeases;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

/** Tests the node's own worker lease, its clients' leases and their metrics. */
class OwnWorkerLeaseTest {

  private static final UUID NODE = new UUID(1, 2);
  private static final Duration LIFE = Duration.ofMinutes(5);
  private static final int FOR_CLIENTS = 447;

  private final VirtualTime time = new VirtualTime();
  private final ScheduledExecutorService scheduler = time.scheduler();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final MessageNamer namer = new MessageNamer(new HybridClock(time), time);
  private final VirtualRegion database = new VirtualRegion();
  private final WorkerLeases numbers = new WorkerLeases(database, 2, LIFE, time, time);
  private final WorkerLeaseService leases =
      new WorkerLeaseService(numbers, scheduler, time, registry);
  private final OwnWorkerLease lease =
      new OwnWorkerLease(NODE, namer, new OwnRegion(), scheduler, time, new SplittableRandom(1));

  /** The lease source of a node without remote regions. */
  private final class OwnRegion implements OwnWorkerLease.Source {

    @Override
    public CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept, Deadline deadline) {
      return leases.counted(numbers.leaseForNode(holder, kept, deadline), deadline);
    }

    @Override
    public CompletionStage<Void> end(UUID holder, WorkerLease rest, Deadline deadline) {
      return numbers.end(holder, rest, deadline);
    }
  }

  private CompletableFuture<WorkerLease> started() {
    CompletableFuture<WorkerLease> first = lease.start();
    time.advance(Duration.ZERO);
    return first;
  }

  private CompletableFuture<Reply> ask(Query.AboutWorker query) {
    return leases.answer(query, Deadline.in(Duration.ofSeconds(10), time)).toCompletableFuture();
  }

  private CompletableFuture<Reply> leaseToClient(int client) {
    return ask(new Query.LeaseWorker(new UUID(7, client), OptionalInt.empty()));
  }

  private double count(String metric) {
    return registry.get(metric).counter().count();
  }

  private double held() {
    return registry.get("weir.leases.held").gauge().value();
  }

  @Test
  void startedNode_hasItsNumber() {
    assertThat(started()).isCompleted();
    assertThat(namer.next().orElseThrow().region()).isEqualTo(2);
    assertThat(count("weir.leases.granted")).isEqualTo(1);
    assertThat(held()).isEqualTo(1);
  }

  @Test
  void clientsAtTheirQuota_leaveWorkerNumbersForNodes() {
    for (int client = 0; client < FOR_CLIENTS; client++) {
      assertThat(leaseToClient(client)).isCompleted();
    }
    assertThat(WeirException.of(leaseToClient(FOR_CLIENTS).exceptionNow()).code())
        .isEqualTo(ErrorCode.WORKERS_EXHAUSTED);
    assertThat(started()).isCompleted();
    assertThat(ask(new Query.LeaseForNode(new UUID(8, 0), OptionalInt.empty()))).isCompleted();
  }

  @Test
  void withoutAFreeNumber_theNodeStartsAtOnce_andContinuesAsking() {
    for (int other = 0; other < 511; other++) {
      assertThat(ask(new Query.LeaseForNode(new UUID(8, other), OptionalInt.empty())))
          .isCompleted();
    }
    assertThat(started()).isCompletedExceptionally();
    assertThat(namer.next()).isEmpty();
    time.advance(LIFE.plusSeconds(30));
    assertThat(namer.next()).isPresent();
    assertThat(count("weir.leases.refused")).isPositive();
  }

  @Test
  void databaseThatFails_isAskedAgain() {
    database.refuseLeases();
    CompletableFuture<WorkerLease> first = started();
    time.advance(Duration.ofSeconds(5));
    assertThat(first).isNotDone();
    database.mendLeases();
    time.advance(Duration.ofSeconds(30));
    assertThat(first).isCompleted();
    assertThat(namer.next()).isPresent();
  }

  @Test
  void databaseThatWasAwayForLong_isAskedWithinSeconds() {
    database.refuseLeases();
    CompletableFuture<WorkerLease> first = started();
    time.advance(Duration.ofMinutes(10));
    database.mendLeases();
    time.advance(Duration.ofSeconds(2));
    assertThat(first).isCompleted();
  }

  @Test
  void leaseFromAClockFiveMinutesAhead_isRejected() {
    VirtualNetwork machine = new VirtualNetwork(time, 1).ahead(Duration.ofMinutes(-5));
    var ids = new ServerSideMessageIds(machine, new OwnRegion(), scheduler, Duration.ofMinutes(1));
    time.advance(Duration.ofSeconds(1));
    assertThat(count("weir.leases.granted")).isPositive();
    assertThat(ids.firstLease().toCompletableFuture()).isNotDone();
  }

  @Test
  void leaseThatCannotBeRenewed_ends_andIsHadAgain() {
    assertThat(started()).isCompleted();
    database.refuseLeases();
    time.advance(LIFE.minusMillis(1));
    assertThat(namer.next()).isPresent();
    time.advance(Duration.ofMillis(1));
    assertThat(namer.next()).isEmpty();
    assertThat(held()).isZero();
    database.mendLeases();
    time.advance(Duration.ofSeconds(30));
    assertThat(namer.next()).isPresent();
  }

  @Test
  void stoppedNode_generatesNoId_andFreesItsWorkerNumber() {
    assertThat(started()).isCompleted();
    int worker = namer.next().orElseThrow().worker();
    assertThat(lease.end().toCompletableFuture()).isCompleted();
    assertThat(namer.next()).isEmpty();
    time.advance(Duration.ofMillis(2));
    var rows = database.read(null).toCompletableFuture().join();
    assertThat(rows.get(worker).isOver(time.millis() * 1_000)).isTrue();
  }

  @Test
  void client_keepsItsNumber_untilItGivesItBack() {
    WorkerLease first = ((Reply.Leased) leaseToClient(1).join()).lease();
    time.advance(LIFE.dividedBy(2));
    var kept = new Query.LeaseWorker(new UUID(7, 1), OptionalInt.of(first.worker()));
    WorkerLease second = ((Reply.Leased) ask(kept).join()).lease();
    assertThat(second.worker()).isEqualTo(first.worker());
    assertThat(held()).isEqualTo(1);
    assertThat(ask(new Query.ReturnWorker(new UUID(7, 1), second)))
        .isCompletedWithValue(new Reply.Pong());
    assertThat(held()).isZero();
  }

  @Test
  void clientIsAnswered_whenItsTimeIsOver() {
    database.breakLeases(new CompletableFuture<>());
    CompletableFuture<Reply> answer = leaseToClient(1);
    time.advance(Duration.ofSeconds(10).minusMillis(1));
    assertThat(answer).isNotDone();
    time.advance(Duration.ofMillis(1));
    assertThat(WeirException.of(answer.exceptionNow()).code())
        .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
  }
}
