package dev.weir.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.ErrorCode;
import dev.weir.node.failover.FakeStatement.Kind;
import dev.weir.node.failover.RegionalWork.Reach;
import dev.weir.node.failover.decision.LwtRegion;
import dev.weir.node.failover.decision.ModeLease;
import dev.weir.node.failover.decision.RoutingMode;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code cql.failover: auto} and the journal add to a statement's way. */
class StatementFallbackTest {

  private final FailoverFixture node = new FailoverFixture("us");
  private final CompletableFuture<Boolean> entry = new CompletableFuture<>();
  private boolean leased = true;

  private void begin(RoutingMode stance) {
    node.auto = true;
    node.term =
        new ModeLease(stance, LwtRegion.HOME, stance == RoutingMode.BOTH, () -> leased, _ -> entry);
  }

  private FakeStatement start(Kind kind) {
    return new FakeStatement(node, Reach.ROUTING_MODE, kind);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "HOME; READ; [eu, us]",
        "HOME; INSERT; [eu]",
        "FALLBACK; READ; [eu, us]",
        "FALLBACK; INSERT; [eu]",
        "AWAY; INSERT; [us, eu]",
        "BOTH; READ; [eu each-quorum, us, eu]",
        "BOTH; INSERT; [eu each-quorum, eu]",
        "BOTH; COUNTER; [eu each-quorum]"
      })
  void statementWithoutReplicas_takesItsFallbacksInOrder(
      RoutingMode stance, Kind kind, String routes) {
    begin(stance);

    assertThat(refusedEverywhere(kind).routes).hasToString(routes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "FAILING; READ; [us each-quorum, us]",
        "FAILING; INSERT; [us each-quorum]",
        "GOOD; READ; [eu each-quorum, us]",
        "GOOD; INSERT; [eu each-quorum, eu hedge]",
        "GOOD; COUNTER; [eu each-quorum]"
      })
  void raisedStatement_fallsBackAfterASecond_ifItMayRunTwice(
      FailoverFixture.ProbeBehaviour probes, Kind kind, String routes) {
    begin(RoutingMode.BOTH);
    node.probeBehaviour = probes;
    node.pass(3_000);
    FakeStatement statement = start(kind);
    node.pass(900);
    assertThat(statement.routes).hasSize(1);
    node.pass(200);

    assertThat(statement.routes).hasToString(routes);
  }

  @Test
  void raisedReadsWithoutAPermit_fallBackToo() {
    begin(RoutingMode.BOTH);
    node.probeBehaviour = FailoverFixture.ProbeBehaviour.FAILING;
    node.pass(3_000);
    var reads = IntStream.range(0, 100).mapToObj(_ -> start(Kind.READ)).toList();
    node.pass(1_100);

    assertThat(reads.getLast().routes).containsExactly("us");
  }

  @ParameterizedTest
  @CsvSource({"READ, us", "INSERT, eu", "COUNTER, eu"})
  void statementsBeyondTheRaisedLimit_fallBackAtOnce(Kind kind, String region) {
    begin(RoutingMode.BOTH);
    var statements = IntStream.range(0, 17).mapToObj(_ -> start(kind)).toList();
    statements.forEach(FakeStatement::answer);

    assertThat(statements.get(15).outcome).isCompletedWithValue("rows");
    assertThat(statements.get(16).outcome).isCompletedWithValue("marked by " + region);
    assertThat(start(kind).routes).containsExactly("eu each-quorum");
  }

  @ParameterizedTest
  @CsvSource({"0, eu", "1, us", "2, eu"})
  void slowRead_triesEveryRoute_andTakesTheFirstAnswer(int answering, String region) {
    begin(RoutingMode.BOTH);
    FakeStatement read = start(Kind.READ);
    node.pass(1_600);
    assertThat(read.routes).containsExactly("eu each-quorum", "us", "eu hedge");
    read.replies.get(answering).accept("rows", null);

    assertThat(read.outcome).isCompletedWithValue("marked by " + region);
  }

  @Test
  void raisedWriteThatMayHaveRun_isNotReportedAsNotRun_whenItsFallbackIsShed() {
    begin(RoutingMode.BOTH);
    FakeStatement write = start(Kind.INSERT);
    write.fail(ErrorCode.INTERNAL);
    write.fail(ErrorCode.OVERLOADED);

    assertThat(write.routes).containsExactly("eu each-quorum", "eu");
    assertThat(FailoverFixture.failureOf(write.outcome)).isEqualTo(ErrorCode.CONNECTION_LOST);
  }

  @Test
  void readThatTheFailoverRegionSheds_runsLocally() {
    begin(RoutingMode.BOTH);
    FakeStatement read = start(Kind.READ);
    read.fail(ErrorCode.OVERLOADED);
    read.fail(ErrorCode.OVERLOADED);

    assertThat(read.routes).containsExactly("eu each-quorum", "us", "eu");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void stallInTheModeBoth_refusesNoRead(boolean marksFit) {
    begin(RoutingMode.BOTH);
    node.marksFit = marksFit;
    var reads = IntStream.range(0, 100).mapToObj(_ -> start(Kind.READ)).toList();
    node.probeBehaviour = FailoverFixture.ProbeBehaviour.SILENT;
    node.pass(2_500);
    reads.forEach(FakeStatement::answer);

    assertThat(reads).allSatisfy(read -> assertThat(read.outcome).isCompleted());
  }

  @ParameterizedTest
  @CsvSource({
    "READ, true, true, us",
    "READ, true, false, us",
    "READ, false, true, us",
    "INSERT, true, true, eu each-quorum",
    "INSERT, false, true, eu each-quorum"
  })
  void tableWhoseTombstonesMayBeGone_isNotReadFromBothRegions(
      Kind kind, boolean auto, boolean marksFit, String route) {
    begin(RoutingMode.BOTH);
    node.auto = auto;
    node.marksFit = marksFit;
    node.expired = true;

    assertThat(start(kind).routes).containsExactly(route);
  }

  @Test
  void regionThatIsDeclaredLost_getsNoFallback() {
    begin(RoutingMode.BOTH);
    node.lost = true;

    assertThat(refusedEverywhere(Kind.READ).routes).containsExactly("eu each-quorum", "us");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "HOME; ROUTING_MODE; READ; [eu]",
        "WAITING; ROUTING_MODE; READ; []",
        "FALLBACK; ROUTING_MODE; READ; []",
        "FALLBACK; ROUTING_MODE; INSERT; []",
        "FALLBACK; LWT; COUNTER; []",
        "AWAY; ROUTING_MODE; INSERT; [us]",
        "BOTH; ROUTING_MODE; READ; [eu each-quorum]",
        "BOTH; LWT; READ; [eu each-quorum]"
      })
  void statementThatCannotBeMarked_takesNoFallback(
      RoutingMode mode, Reach reach, Kind kind, String routes) {
    begin(mode);
    node.marksFit = false;
    FakeStatement statement = new FakeStatement(node, reach, kind);
    for (int failed = 0; failed < statement.routes.size(); failed++) {
      statement.fail(ErrorCode.DRAINING);
    }
    node.pass(10_100);

    assertThat(statement.routes).hasToString(routes);
    assertThat(statement.outcome).isCompletedExceptionally();
  }

  @Test
  void answerAfterTheLease_thatCannotBeMarked_isReadAgainUnderTheNextLease() {
    begin(RoutingMode.HOME);
    node.marksFit = false;
    FakeStatement statement = start(Kind.READ);
    leased = false;
    statement.answer();
    node.pass(500);
    assertThat(statement.outcome).isNotDone();
    assertThat(statement.routes).containsExactly("eu");

    leased = true;
    begin(RoutingMode.HOME);
    node.pass(100);
    statement.answer();

    assertThat(statement.outcome).isCompletedWithValue("rows");
  }

  private FakeStatement refusedEverywhere(Kind kind) {
    FakeStatement statement = start(kind);
    for (int failed = 0; failed < statement.routes.size(); failed++) {
      statement.fail(ErrorCode.DRAINING);
    }
    return statement;
  }

  @ParameterizedTest
  @CsvSource({"READ, 4, us, 1100", "INSERT, 4, eu, 1100", "COUNTER, 1, eu, 30100"})
  void raisedLevelThatFails_isSkippedForAWhile(Kind kind, int failures, String region, int millis) {
    begin(RoutingMode.BOTH);
    IntStream.range(0, failures).forEach(_ -> refusedEverywhere(kind));
    node.pass(millis - 200);
    FakeStatement skipping = start(kind);
    skipping.answer();
    assertThat(skipping.outcome).isCompletedWithValue("marked by " + region);

    node.pass(200);

    assertThat(start(kind).routes).containsExactly("eu each-quorum");
  }

  @ParameterizedTest
  @CsvSource({"HOME, READ, eu", "HOME, COUNTER, eu", "AWAY, READ, us"})
  void answerAfterTheLease_isMarked(RoutingMode stance, Kind kind, String region) {
    begin(stance);
    FakeStatement statement = start(kind);
    leased = false;
    statement.answer();

    assertThat(statement.outcome).isCompletedWithValue("marked by " + region);
  }

  @Test
  void remoteWrite_isAcknowledgedAfterItsJournalEntry() {
    FakeStatement counter = answeredRemoteWrite();
    entry.complete(true);

    assertThat(counter.outcome).isCompletedWithValue("rows of us");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void remoteWrite_hasAnUnknownOutcome_withoutItsLeaseOrItsEntry(boolean lapses) {
    FakeStatement counter = answeredRemoteWrite();
    if (lapses) {
      leased = false;
      entry.complete(true);
    } else {
      entry.completeExceptionally(new IOException("lost"));
    }

    assertThat(FailoverFixture.failureOf(counter.outcome)).isEqualTo(ErrorCode.CONNECTION_LOST);
    assertThat(counter.routes).containsExactly("us");
  }

  private FakeStatement answeredRemoteWrite() {
    begin(RoutingMode.AWAY);
    FakeStatement counter = start(Kind.COUNTER);
    counter.answer();
    assertThat(counter.outcome).isNotDone();
    return counter;
  }
}
