package dev.weir.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The life cycle, with shell scripts as children. */
final class ChildProcessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<String> lines = new CopyOnWriteArrayList<>();
  private ChildProcess child;

  @AfterEach
  void end() {
    child.kill();
  }

  @Test
  void child_isReadyAtItsLine_andStopsAtTheEndOfItsInput() throws IOException {
    start(script("echo noise; echo ready 7400; read end; exit 7"));

    assertThat(child.awaitLine(TIMEOUT)).isEqualTo("ready 7400");
    assertThat(lines).containsExactly("noise", "ready 7400");
    child.closeInput();
    child.awaitExitOrKill(TIMEOUT);
    assertThat(child.exitStatus()).isEqualTo(7);
  }

  @Test
  void redirectedOutput_linesComeFromStandardError() throws IOException {
    start(script("echo ready out; echo ready err >&2").redirectOutput(Redirect.DISCARD));

    assertThat(child.awaitLine(TIMEOUT)).isEqualTo("ready err");
  }

  @Test
  void missingLine_failsTheWaitWithTheReason() throws IOException {
    start(script("read end"));

    assertThatIOException()
        .isThrownBy(() -> child.awaitLine(Duration.ZERO))
        .withMessage("it took longer than 0 s");
    child.closeInput();
    assertThatIOException()
        .isThrownBy(() -> child.awaitLine(TIMEOUT))
        .withMessage("the process ended");
  }

  @Test
  void child_ignoresSigint_andTheParentsJvmOptions() throws IOException {
    ProcessBuilder builder = script("kill -INT $$; echo \"ready ${JAVA_TOOL_OPTIONS-unset}\"");
    builder.environment().put("JAVA_TOOL_OPTIONS", "-Xmx1m");
    start(builder);

    assertThat(child.awaitLine(TIMEOUT)).isEqualTo("ready unset");
  }

  @Test
  void childThatStays_isKilledAfterTheLimit() throws IOException {
    start(script("read end"));

    child.awaitExitOrKill(Duration.ofMillis(1));

    assertThat(child.isAlive()).isFalse();
  }

  @Test
  void interruptedWait_killsTheChild_andKeepsTheInterrupt() throws IOException {
    start(script("read end"));

    Thread.currentThread().interrupt();
    child.awaitExitOrKill(Duration.ofHours(1));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(child.isAlive()).isFalse();
  }

  private static ProcessBuilder script(String text) {
    return new ProcessBuilder("/bin/sh", "-c", text);
  }

  private void start(ProcessBuilder builder) throws IOException {
    child = ChildProcess.start("a script", builder, line -> line.startsWith("ready"), lines::add);
  }
}
