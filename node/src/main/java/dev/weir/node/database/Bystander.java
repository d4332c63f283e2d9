package dev.weir.node.database;

import java.util.ArrayList;
import java.util.List;

/**
 * A child process that does not hear the keyboard. Ctrl-C goes to every process of a terminal; a
 * child that ended by itself would fail the requests that its parent is still answering. The shell
 * ignores SIGINT before it becomes the child, and a JVM leaves a signal alone that it finds
 * ignored.
 *
 * <p>The child also gets none of the environment's JVM options. They are meant for the parent: a
 * second collector, or an agent on the same port, would stop the child.
 */
public final class Bystander {

  private static final String SCRIPT =
      "trap '' INT; unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; exec \"$@\"";

  private Bystander() {}

  /** The command, deaf to SIGINT; its process id is the command's own. SIGTERM works as ever. */
  public static List<String> of(List<String> command) {
    List<String> deaf = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "sh"));
    deaf.addAll(command);
    return deaf;
  }
}
