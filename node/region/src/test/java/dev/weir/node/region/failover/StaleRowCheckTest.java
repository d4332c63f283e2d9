package dev.weir.node.region.failover;

import static dev.weir.node.region.failover.FailoverFixture.exceptionOf;
import static dev.weir.node.region.failover.FailoverFixture.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.ErrorCode;
import dev.weir.node.region.failover.FakeStatement.Kind;
import dev.weir.node.region.failover.RegionalWork.Reach;
import dev.weir.node.region.failover.decision.JournalEntry;
import dev.weir.node.region.failover.decision.LwtRegion;
import dev.weir.node.region.failover.decision.ModeLease;
import dev.weir.node.region.failover.decision.RoutingMode;
import dev.weir.node.region.failover.decision.StaleRows;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the mode both, a statement sees the outage's writes or fails. No answer is marked. */
class StaleRowCheckTest implements StaleRows {

  private final FailoverFixture node = new FailoverFixture("us");
  private boolean stale = true;
  private boolean inGrace = true;
  private Optional<String> obstacle = Optional.empty();
  private boolean repairing;
  private boolean queued;

  @Override
  public boolean overlaps(JournalEntry rows) {
    return stale;
  }

  @Override
  public Optional<String> repair(JournalEntry rows) {
    repairing = true;
    return obstacle;
  }

  @Override
  public boolean hasQueue() {
    return queued;
  }

  @Override
  public boolean isInGracePeriod(String table) {
    return inGrace;
  }

  @BeforeEach
  void comeBack() {
    node.auto = true;
    node.stale = this;
    holdHome(true);
  }

  private void holdHome(boolean holds) {
    var terms =
        new ModeLease.Terms(RoutingMode.BOTH, holds, LwtRegion.HOME, true, OptionalInt.of(1));
    node.term = new ModeLease(terms, () -> true, ModeLease.Journal.NONE);
  }

  private FakeStatement start(Kind kind) {
    return new FakeStatement(node, Reach.ROUTING_MODE, kind);
  }

  /** Returns a read whose comparison has found a difference. */
  private FakeStatement differingRead() {
    FakeStatement read = start(Kind.READ);
    read.answerWith("old");
    read.answerWith("new");
    return read;
  }

  @ParameterizedTest
  @CsvSource({
    "ROUTING_MODE, INSERT, true",
    "ROUTING_MODE, COUNTER, true",
    "ROUTING_MODE, READ, false",
    "ROUTING_MODE, AGGREGATE, false",
    "LWT, COUNTER, false"
  })
  void plainWrite_andStatementOnCleanRows_runLocally(Reach reach, Kind kind, boolean isStale) {
    stale = isStale;
    var statement = new FakeStatement(node, reach, kind);
    statement.answer();

    assertThat(statement.routes).containsExactly("eu");
    assertThat(statement.outcome).isCompletedWithValue("rows");
  }

  @Test
  void readOnWhichTheRegionsAgree_needsNoRepair() {
    FakeStatement read = start(Kind.READ);
    read.answer();
    assertThat(read.outcome).isNotDone();
    read.answer();

    assertThat(read.routes).containsExactly("eu", "us compared");
    assertThat(read.outcome).isCompletedWithValue("rows");
    assertThat(repairing).isFalse();
  }

  @Test
  void readOnWhichTheRegionsDiffer_runsAgainAfterTheRepair() {
    FakeStatement read = differingRead();
    node.pass(1_000);
    assertThat(repairing).isTrue();
    stale = false;
    node.pass(20);
    read.answerWith("new");

    assertThat(read.routes).containsExactly("eu", "us compared", "eu");
    assertThat(read.outcome).isCompletedWithValue("new");
  }

  @ParameterizedTest
  @CsvSource({"LWT, COUNTER", "LWT, READ", "ROUTING_MODE, AGGREGATE"})
  void statementThatNoComparisonProves_waitsForTheRepair(Reach reach, Kind kind) {
    var statement = new FakeStatement(node, reach, kind);
    node.pass(1_000);
    assertThat(statement.routes).isEmpty();
    stale = false;
    node.pass(20);

    assertThat(statement.routes).containsExactly("eu");
  }

  @Test
  void slowRepair_failsTheStatement_asNotRun() {
    var lock = new FakeStatement(node, Reach.LWT, Kind.COUNTER);
    node.pass(2_100);

    assertThat(failureOf(lock.outcome)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(exceptionOf(lock.outcome)).hasMessageContaining("has not ended in time");
  }

  @ParameterizedTest
  @CsvSource({"READ", "AGGREGATE"})
  void slowRepair_raisesARead_beforeItsWaitEnds(Kind kind) {
    FakeStatement read = kind == Kind.READ ? differingRead() : start(kind);
    node.pass(1_600);
    assertThat(read.routes).endsWith("eu each-quorum");
    read.answerWith("new");

    assertThat(read.outcome).isCompletedWithValue("new");
  }

  @ParameterizedTest
  @CsvSource({"true, true, false", "false, false, false", "false, true, true"})
  void slowRepair_failsARead_thatMustNotBeRaised(boolean scylla, boolean grace, boolean queue) {
    queued = queue;
    node.scylla = scylla;
    inGrace = grace;
    FakeStatement read = differingRead();
    node.pass(2_100);

    assertThat(exceptionOf(read.outcome)).hasMessageContaining("has not ended in time");
  }

  @Test
  void readThatCannotBeRepaired_isRaised() {
    obstacle = Optional.of("a replica is down");
    FakeStatement read = differingRead();
    read.answerWith("new");

    assertThat(read.routes).containsExactly("eu", "us compared", "eu each-quorum");
    assertThat(read.outcome).isCompletedWithValue("new");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, false"})
  void readThatMustNotBeRaised_isComparedAgain_andFailsWithTheCause(boolean scylla, boolean grace) {
    node.scylla = scylla;
    inGrace = grace;
    obstacle = Optional.of("a replica is down");
    FakeStatement read = differingRead();
    for (int step = 0, answered = 2; step < 210; step++) {
      node.pass(10);
      for (; answered < read.routes.size(); answered++) {
        read.answerWith("version " + answered);
      }
    }

    assertThat(read.routes).containsOnly("eu", "us compared").hasSize(10);
    assertThat(exceptionOf(read.outcome)).hasMessageContaining("a replica is down");
  }

  @Test
  void silentFailoverRegion_failsAComparedReadWithTheCause() {
    node.scylla = true;
    obstacle = Optional.of("a read times out");
    FakeStatement read = start(Kind.READ);
    read.answer();
    node.pass(1_150);
    read.answer();
    node.pass(2_000);
    read.answer();
    node.pass(5_000);

    assertThat(exceptionOf(read.outcome)).hasMessageContaining("a read times out");
  }

  @Test
  void lwtBehindAnotherNodesClaim_isRefusedWithTheCause() {
    node.term = new ModeLease(RoutingMode.BOTH, LwtRegion.NOWHERE, false);
    var lock = new FakeStatement(node, Reach.LWT, Kind.COUNTER);
    node.pass(1_600);

    assertThat(failureOf(lock.outcome)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(exceptionOf(lock.outcome)).hasMessageContaining("claim");
  }

  @Test
  void stall_refusesNoRead() {
    stale = false;
    var reads = Stream.generate(() -> start(Kind.READ)).limit(100).toList();
    node.probeBehaviour = FailoverFixture.ProbeBehaviour.SILENT;
    node.pass(2_500);
    reads.forEach(FakeStatement::answer);

    assertThat(reads).allSatisfy(read -> assertThat(read.outcome).isCompletedWithValue("rows"));
  }

  @Test
  void withoutHome_writesAreRaised_readsCompared_andLwtsWait() {
    stale = false;
    holdHome(false);
    FakeStatement write = start(Kind.COUNTER);
    FakeStatement read = differingRead();
    var lock = new FakeStatement(node, Reach.LWT, Kind.COUNTER);
    node.pass(50);
    assertThat(write.routes).containsExactly("eu each-quorum");
    assertThat(read.outcome).isNotDone();
    assertThat(lock.routes).isEmpty();

    holdHome(true);
    node.pass(20);

    assertThat(read.routes).containsExactly("eu", "us compared", "eu");
    assertThat(lock.routes).containsExactly("eu");
  }

  @Test
  void raisedWriteThatIsRefused_waitsForHome() {
    holdHome(false);
    FakeStatement write = start(Kind.INSERT);
    write.fail(ErrorCode.DRAINING);
    node.pass(1_000);
    holdHome(true);
    node.pass(20);

    assertThat(write.routes).containsExactly("eu each-quorum", "eu");
  }

  @ParameterizedTest
  @CsvSource({"false, false, 1", "true, false, 0", "false, true, 0"})
  void nodeThatAloneLacksItsDatabase_raisesAReadOnlyIfThatIsSafe(
      boolean needsRepair, boolean scylla, int attempts) {
    node.scylla = scylla;
    node.probeBehaviour = FailoverFixture.ProbeBehaviour.FAILING;
    node.pass(3_000);
    node.term = new ModeLease(RoutingMode.BOTH, LwtRegion.HOME, needsRepair);
    FakeStatement read = start(Kind.READ);

    assertThat(read.routes).hasSize(attempts).allMatch("us each-quorum"::equals);
    assertThat(read.outcome.isDone()).as("refused at once").isEqualTo(attempts == 0);
    assertThat(start(Kind.INSERT).routes).containsExactly("us each-quorum");
  }
}
