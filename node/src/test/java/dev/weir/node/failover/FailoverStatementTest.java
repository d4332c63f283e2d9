package dev.weir.node.failover;

import static dev.weir.node.failover.FailoverFixture.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.admission.GateKey;
import dev.weir.node.admission.Port;
import dev.weir.node.admission.Priority;
import dev.weir.node.admission.Reply;
import dev.weir.node.admission.Work;
import dev.weir.node.failover.RegionalWork.Reach;
import dev.weir.node.failover.decision.Conditions;
import dev.weir.node.failover.decision.Stance;
import dev.weir.node.failover.decision.Term;
import dev.weir.node.foundation.requests.DatabaseShard;
import dev.weir.topology.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** CQL statements in the failover stage, with time and the region's decision under control. */
class FailoverStatementTest {

  private final FailoverFixture node = new FailoverFixture("us");
  private boolean replicated = true;

  private enum Kind {
    READ,
    INSERT,
    COUNTER
  }

  /** Starts at once, and records its attempts. */
  private final class Statement implements RegionalWork<String> {
    final List<String> routes = new ArrayList<>();
    final List<Reply<String>> replies = new ArrayList<>();
    final CompletableFuture<String> outcome;
    private final Reach reach;
    private final Kind kind;
    private final long deadlineNanos = node.nowNanos + 10_000_000_000L;
    private boolean spansFromHome;
    boolean queued;

    Statement(Reach reach, Kind kind) {
      this.reach = reach;
      this.kind = kind;
      this.outcome =
          Reply.<String>future(reply ->
                  node.failover.run(
                      this, later -> sendTo(node.eu.region, spansFromHome, later), reply))
              .toCompletableFuture();
    }

    void answer() {
      replies.getLast().accept("rows", null);
    }

    void fail(ErrorCode code) {
      replies.getLast().accept(null, new WeirException(code, "planted"));
    }

    @Override
    public void sendTo(Region region, boolean spanning, Reply<String> reply) {
      routes.add(region + (spanning ? " spanning" : ""));
      replies.add(reply);
    }

    @Override
    public Failure judge(Throwable failure) {
      return switch (WeirException.of(failure).code()) {
        case NOT_CONNECTED -> Failure.UNREACHED;
        case OUTCOME_UNKNOWN -> Failure.REFUSED;
        case CONNECTION_LOST -> Failure.LOST;
        case DRAINING -> Failure.REFUSED;
        default -> Failure.FINAL;
      };
    }

    @Override
    public String markIncomplete(String answer, Region servedBy) {
      return answer + " of " + servedBy;
    }

    @Override
    public Reach reach() {
      return reach;
    }

    @Override
    public boolean mayHaveReplicasIn(Region region) {
      return replicated;
    }

    @Override
    public boolean isServedBy(Region region) {
      return replicated;
    }

    @Override
    public boolean isIdempotent() {
      return kind != Kind.COUNTER;
    }

    @Override
    public void aimAtHome(boolean spanning) {
      spansFromHome = spanning;
    }

    @Override
    public boolean withdrawFromHome() {
      return queued;
    }

    @Override
    public Port port() {
      return Port.CQL;
    }

    @Override
    public long key() {
      return 1;
    }

    @Override
    public Name name() {
      return new Name("", "");
    }

    @Override
    public boolean isWrite() {
      return kind != Kind.READ;
    }

    @Override
    public Priority priority() {
      return Priority.HOME;
    }

    @Override
    public Object caller() {
      return this;
    }

    @Override
    public String callerName() {
      return "";
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public long bytesOf(String answer) {
      return 0;
    }

    @Override
    public long leftNanos(long nowNanos) {
      return deadlineNanos - nowNanos;
    }

    @Override
    public GateKey gate() {
      return new GateKey(DatabaseShard.UNKNOWN, "", isWrite(), false);
    }

    @Override
    public long fingerprint() {
      return 0;
    }

    @Override
    public boolean hasPartition() {
      return true;
    }

    @Override
    public void onQueued() {}
  }

  private void switchTo(Stance stance) {
    node.term.revoke();
    node.term = new Term(stance, Conditions.HOME, false);
  }

  @ParameterizedTest
  @CsvSource({
    "STANCE, HOME, HOME, eu, rows",
    "STANCE, WAITING, HOME, eu spanning, rows",
    "STANCE, AWAY, HOME, us, rows of us",
    "STANCE, BOTH, NOWHERE, eu spanning, rows",
    "CONDITION, HOME, HOME, eu, rows",
    "CONDITION, BOTH, HOME, eu spanning, rows",
    "CONDITION, BOTH, REFUGE, us spanning, rows of us",
    "CONDITION, AWAY, REFUGE, us, rows of us",
    "ANY_REPLICA, WAITING, NOWHERE, eu, rows"
  })
  void decision_picksTheRoute(
      Reach reach, Stance stance, Conditions conditions, String route, String answer) {
    node.term = new Term(stance, conditions, false);

    Statement read = new Statement(reach, Kind.READ);
    read.answer();

    assertThat(read.routes).containsExactly(route);
    assertThat(read.outcome).isCompletedWithValue(answer);
  }

  @Test
  void moveToTheOwner_passesUnchanged_andCountsAsNoAnswer() {
    Statement write = new Statement(Reach.ANY_REPLICA, Kind.COUNTER);

    write.replies.getLast().accept(null, Work.MOVES);

    assertThat(write.routes).containsExactly("eu");
    assertThat(write.outcome.exceptionNow()).isSameAs(Work.MOVES);
    assertThat(node.answers).isZero();
  }

  @Test
  void nodeThatAloneLosesItsDatabase_movesNoLocalLevel() {
    node.stallLocalDatabase();

    Statement local = new Statement(Reach.STANCE, Kind.READ);
    local.fail(ErrorCode.NOT_CONNECTED);
    node.pass(FailoverStatement.PATIENCE.toMillis());

    assertThat(local.routes).containsExactly("eu");
    assertThat(failureOf(local.outcome)).isEqualTo(ErrorCode.NOT_CONNECTED);
    assertThat(new Statement(Reach.ANY_REPLICA, Kind.READ).routes).containsExactly("us");
  }

  @ParameterizedTest
  @EnumSource(names = {"INSERT", "COUNTER"})
  void writeThatHasNotRun_waitsForTheSwitch(Kind kind) {
    Statement refused = new Statement(Reach.STANCE, kind);
    refused.fail(ErrorCode.NOT_CONNECTED);
    Statement queued = new Statement(Reach.STANCE, kind);
    queued.queued = true;
    switchTo(Stance.WAITING);
    node.pass(2_000);
    switchTo(Stance.AWAY);
    node.pass(10);

    assertThat(refused.routes).isEqualTo(queued.routes).containsExactly("eu", "us");
  }

  @Test
  void readBehindAnOpenBreaker_isAnsweredWhileTheRegionDecides() {
    node.stallLocalDatabase();
    switchTo(Stance.WAITING);
    Statement read = new Statement(Reach.STANCE, Kind.READ);

    assertThat(read.routes).containsExactly("eu spanning");
    read.answer();
    assertThat(read.outcome).isCompletedWithValue("rows");
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_CONNECTED", "OVERLOADED", "DEADLINE_EXCEEDED"})
  void readThatFailsOrHangsWhileTheRegionDecides_followsTheSwitch(ErrorCode code) {
    node.stallLocalDatabase();
    switchTo(Stance.WAITING);
    Statement hanging = new Statement(Reach.STANCE, Kind.READ);
    Statement failed = new Statement(Reach.STANCE, Kind.READ);
    failed.fail(code);
    node.pass(900);
    node.term = new Term(Stance.AWAY, Conditions.HOME, false);
    node.pass(10);

    assertThat(failed.routes).isEqualTo(hanging.routes).containsExactly("eu spanning", "us");
  }

  @Test
  void answerOfARevokedTerm_reachesNoCaller() {
    Statement insert = new Statement(Reach.STANCE, Kind.INSERT);
    Statement counter = new Statement(Reach.STANCE, Kind.COUNTER);
    switchTo(Stance.AWAY);

    insert.answer();
    counter.answer();

    assertThat(insert.routes).containsExactly("eu", "us");
    assertThat(insert.outcome).isNotDone();
    assertThat(counter.routes).containsExactly("eu");
    assertThat(failureOf(counter.outcome)).isEqualTo(ErrorCode.CONNECTION_LOST);
  }

  @Test
  void frozenDatabase_losesItsReads_andKeepsItsCounters() {
    Statement read = new Statement(Reach.ANY_REPLICA, Kind.READ);
    Statement counter = new Statement(Reach.ANY_REPLICA, Kind.COUNTER);

    node.stallLocalDatabase();
    counter.fail(ErrorCode.CONNECTION_LOST);

    assertThat(read.routes).containsExactly("eu", "us");
    assertThat(counter.routes).containsExactly("eu");
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_CONNECTED", "OVERLOADED"})
  void writeThatMayHaveRun_isNeverReportedAsNotRun(ErrorCode second) {
    Statement insert = new Statement(Reach.ANY_REPLICA, Kind.INSERT);

    insert.fail(ErrorCode.CONNECTION_LOST);
    insert.fail(second);

    assertThat(failureOf(insert.outcome)).isEqualTo(ErrorCode.CONNECTION_LOST);
    assertThat(node.budget.spent()).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"AWAY", "BOTH"})
  void localCondition_isRefusedAtOnce_withoutItsDatabase(Stance stance) {
    node.stallLocalDatabase();
    node.pass(5_000);
    switchTo(stance);

    Statement lock = new Statement(Reach.CONDITION, Kind.COUNTER);

    assertThat(lock.routes).isEmpty();
    assertThat(FailoverFixture.exceptionOf(lock.outcome)).hasMessageContaining("declare-lost");
  }

  @Test
  void lockWhoseSpanningCommitIsRefused_hasAnUnknownOutcome() {
    switchTo(Stance.BOTH);
    Statement lock = new Statement(Reach.CONDITION, Kind.COUNTER);

    lock.fail(ErrorCode.DRAINING);

    assertThat(failureOf(lock.outcome)).isEqualTo(ErrorCode.CONNECTION_LOST);
  }

  @Test
  void evacuation_fallsBackToTheHealthyDatabase() {
    node.away = 100;
    switchTo(Stance.BOTH);
    Statement counter = new Statement(Reach.STANCE, Kind.COUNTER);

    counter.fail(ErrorCode.NOT_CONNECTED);

    assertThat(counter.routes).containsExactly("us spanning", "eu spanning");
  }

  @Test
  void keyspaceWithoutRemoteReplicas_stays() {
    replicated = false;
    switchTo(Stance.AWAY);

    assertThat(new Statement(Reach.STANCE, Kind.READ).routes).containsExactly("eu");
  }

  @Test
  void slowOrFailingStatements_openNoBreaker() {
    List<Statement> scans = many(Reach.ANY_REPLICA);
    node.pass(3_000);
    scans.forEach(scan -> scan.fail(ErrorCode.UNAVAILABLE));

    assertThat(node.moves).isEmpty();
    assertThat(scans).allMatch(scan -> scan.routes.equals(List.of("eu")));
  }

  @Test
  void survivor_getsFewStatementsThatWaitForDeadReplicas() {
    node.stallLocalDatabase();
    new Statement(Reach.ANY_COORDINATOR, Kind.READ).fail(ErrorCode.FORBIDDEN);

    assertThat(many(Reach.ANY_COORDINATOR)).filteredOn(each -> !each.routes.isEmpty()).hasSize(16);
  }

  @Test
  void deadDatabase_costsNoBudget_beforeItsBreakerOpens() {
    List<Statement> reads = many(Reach.ANY_REPLICA);
    reads.forEach(read -> read.fail(ErrorCode.NOT_CONNECTED));

    assertThat(reads).allMatch(read -> read.routes.equals(List.of("eu", "us")));
    assertThat(node.budget.spent()).isZero();
    assertThat(node.retried).isZero();
  }

  @Test
  void statementThatStartsElsewhere_depositsOnce() {
    node.stallLocalDatabase();
    long before = node.budget.firstTries();

    new Statement(Reach.ANY_REPLICA, Kind.READ).fail(ErrorCode.NOT_CONNECTED);

    assertThat(node.budget.firstTries() - before).isOne();
  }

  @Test
  void statements_earnATenthOfARetry() {
    IntStream.range(0, node.budget.left()).forEach(_ -> node.budget.tryWithdraw());

    List<Statement> reads = many(Reach.ANY_REPLICA);
    // As their calls to the local database do.
    reads.forEach(_ -> node.budget.deposit());
    reads.forEach(read -> read.fail(ErrorCode.CONNECTION_LOST));

    assertThat(reads).filteredOn(read -> read.routes.contains("us")).hasSize(10);
    assertThat(node.retried).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({
    "NOT_CONNECTED, OUTCOME_UNKNOWN",
    "OUTCOME_UNKNOWN, OUTCOME_UNKNOWN",
    "OVERLOADED, CONNECTION_LOST"
  })
  void refusedBatch_keepsTheDatabasesError_andIsNeverCalledNotRun(
      ErrorCode second, ErrorCode reported) {
    Statement batch = new Statement(Reach.ANY_COORDINATOR, Kind.INSERT);
    batch.fail(ErrorCode.OUTCOME_UNKNOWN);
    batch.fail(second);

    assertThat(failureOf(batch.outcome)).isEqualTo(reported);
  }

  @Test
  void switchThatEndsAtHome_triesHomeAgain() {
    Statement write = new Statement(Reach.STANCE, Kind.INSERT);
    write.fail(ErrorCode.NOT_CONNECTED);
    switchTo(Stance.WAITING);
    node.pass(2_000);
    switchTo(Stance.HOME);
    node.pass(10);

    assertThat(write.routes).containsExactly("eu", "eu");
  }

  @Test
  void conditionAtHome_warnsWhileTheRegionIsBehind() {
    node.term = new Term(Stance.BOTH, Conditions.HOME, true);
    Statement read = new Statement(Reach.CONDITION, Kind.READ);
    read.answer();

    assertThat(read.outcome).isCompletedWithValue("rows of eu");
  }

  @Test
  void refusedCounterBatch_isNotSentAgain() {
    Statement batch = new Statement(Reach.ANY_COORDINATOR, Kind.COUNTER);
    batch.fail(ErrorCode.OUTCOME_UNKNOWN);

    assertThat(batch.routes).containsExactly("eu");
    assertThat(failureOf(batch.outcome)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
  }

  private List<Statement> many(Reach reach) {
    return Stream.generate(() -> new Statement(reach, Kind.READ)).limit(100).toList();
  }
}
