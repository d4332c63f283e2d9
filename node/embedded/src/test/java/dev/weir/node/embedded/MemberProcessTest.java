package dev.weir.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parent's side of the protocol, with shell scripts in the child's place. */
final class MemberProcessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int STILL_WAITING_FOR_THE_END = 124;
  private static final CassandraMember MEMBER =
      new CassandraMember("eu-1", "127.0.0.1", "eu", "r1");

  @TempDir private Path root;
  private MemberDirectory directory;
  private MemberProcess process;

  @BeforeEach
  void directories() throws IOException {
    directory = new MemberDirectory(root);
    Files.createDirectories(directory.logs());
  }

  @AfterEach
  void end() {
    process.kill();
  }

  @Test
  void reports_completeTheirWaiters() {
    run("echo some noise; echo started A@7; read order; echo \"seen ${order#await }\"; read end");

    TimedFutures.untilDone(process.started(), TIMEOUT, "it starts");
    TimedFutures.untilDone(process.sees("A@7 B@4"), TIMEOUT, "it sees");

    assertThat(process.started()).isCompletedWithValue("A@7");
  }

  @Test
  void childDies_waitersGetStatusAndLastOutput() {
    run("echo \"line 1\" > logs/system.log; echo 'no such flag' >&2; exit 3");

    assertThatExceptionOfType(DatabaseException.class)
        .isThrownBy(() -> TimedFutures.untilDone(process.started(), TIMEOUT, "it starts"))
        .matches(e -> e.reason() == Reason.DIED_AT_START)
        .withMessageContaining("status 3")
        .withMessageContaining(directory.log().toString())
        .withMessageContaining("line 1")
        .withMessageContaining("no such flag");
  }

  @Test
  void exit_isDescribedWithStatusAndCause() {
    run("printf 'ERROR disk failed\\nINFO bye\\n' > logs/system.log; exit 100");
    process.awaitExit(TIMEOUT);
    assertThat(process.describeExit()).contains("status 100", "disk failed", "system.log");

    run("read end");
    process.kill();
    assertThat(process.describeExit()).contains("status 137 (SIGKILL");
  }

  @Test
  void childDeadAlready_newWaiterFailsAtOnce() {
    run("exit 0");
    process.awaitExit(TIMEOUT);

    assertThatExceptionOfType(DatabaseException.class)
        .isThrownBy(() -> TimedFutures.untilDone(process.sees("A@7"), TIMEOUT, "it sees"))
        .matches(e -> e.reason() == Reason.DIED_AT_START);
  }

  @Test
  void childWaitsTooLong_limitEndsIt() {
    run("read end");

    assertThatExceptionOfType(DatabaseException.class)
        .isThrownBy(
            () -> TimedFutures.untilDone(process.started(), Duration.ofMillis(50), "it starts"))
        .matches(e -> e.reason() == Reason.START_TOO_SLOW)
        .withMessageContaining("until it starts");
  }

  @Test
  void orderlyStop_leavesThePipeOpen() {
    // After SIGTERM the child watches its standard input, which must stay open.
    run(
        "exec 3<&0; trap 'timeout 0.3 cat <&3; exit $?' TERM; echo started A@7;"
            + " while :; do sleep 0.05; done");
    TimedFutures.untilDone(process.started(), TIMEOUT, "it starts");

    process.requestStop();
    process.awaitExit(TIMEOUT);

    assertThat(process.exitStatus()).isEqualTo(STILL_WAITING_FOR_THE_END);
  }

  @Test
  void childIgnoresTheStop_killed() {
    run("trap '' TERM; echo started A@7; while true; do read order; done");
    TimedFutures.untilDone(process.started(), TIMEOUT, "it starts");

    process.requestStop();
    process.awaitExit(Duration.ofMillis(100));

    assertThat(process.isAlive()).isFalse();
  }

  private void run(String script) {
    process = MemberProcess.launch(MEMBER, directory, List.of("/bin/sh", "-c", script));
  }
}
