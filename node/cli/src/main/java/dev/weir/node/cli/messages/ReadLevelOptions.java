package dev.weir.node.cli.messages;

import dev.weir.messages.ReadLevel;
import dev.weir.node.cli.command.CliClient;
import picocli.CommandLine.Option;

/** Mixin with {@code --level} and {@code --explain}. */
final class ReadLevelOptions {

  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      description =
          "Read level: eventual, session or strong (default: session). A strong read sees every"
              + " acknowledged write, or fails.")
  private ReadLevel level = ReadLevel.SESSION;

  @Option(names = "--explain", description = "Show how each node handled the read.")
  private boolean explain;

  boolean isExplained() {
    return explain;
  }

  ExplainingReader reader(CliClient client) {
    return new ExplainingReader(client, level, explain);
  }
}
