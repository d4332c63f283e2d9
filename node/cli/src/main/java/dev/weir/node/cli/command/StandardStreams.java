package dev.weir.node.cli.command;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * The three standard streams, in UTF-8 whatever the locale.
 *
 * @param terminals which of the streams 0, 1 and 2 are terminals
 */
public record StandardStreams(
    InputStream in, StandardOutput out, PrintStream err, Set<Integer> terminals) {

  /**
   * Lists the streams that are terminals, such as {@code 012}. The launcher sets it, because Java
   * cannot detect them.
   */
  private static final String TERMINALS = "weir.terminals";

  public StandardStreams {
    terminals = Set.copyOf(terminals);
  }

  static StandardStreams ofProcess() {
    Set<Integer> terminals =
        Set.copyOf(System.getProperty(TERMINALS, "").chars().mapToObj(c -> c - '0').toList());
    return new StandardStreams(
        System.in,
        StandardOutput.ofProcess(),
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
        terminals);
  }

  public boolean isTerminal(int stream) {
    return terminals.contains(stream);
  }
}
