package dev.weir.node.embedded;

import java.util.ArrayList;
import java.util.List;

/**
 * Wraps a command so that the child process ignores SIGINT.
 *
 * <p>Ctrl-C reaches every process of a terminal. A child that exited on it would fail the requests
 * that its parent is still serving. So a shell ignores the signal and then execs the child; a JVM
 * keeps an ignored signal ignored.
 *
 * <p>The shell also unsets the environment's JVM options, which are meant for the parent. A second
 * collector, or an agent on the same port, would stop the child.
 */
public final class SigintShield {

  private static final String SCRIPT =
      "trap '' INT; unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; exec \"$@\"";

  private SigintShield() {}

  /**
   * Returns the wrapped command. Its process id is the command's own, and SIGTERM works as usual.
   */
  public static List<String> of(List<String> command) {
    List<String> wrapped = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "sh"));
    wrapped.addAll(command);
    return wrapped;
  }
}
