package dev.weir.node.cli;

import dev.weir.node.cli.command.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The top-level command, with the options that all commands inherit. */
@Command(
    name = "weir",
    header = "Weir: a proxy that protects ScyllaDB and Cassandra from hot partitions.",
    description = "Run weir help COMMAND for a command's options and examples.",
    footer = {
      "  weir cql try db1.example.org         measure what Weir would save",
      "  weir proxy db1.example.org           run a proxy for drivers, on port 9142",
      "  weir cql statements                  list the statements by cost",
      "  weir demo                            run two regions on this machine",
      "  weir history '#ubuntu' --limit 20    read the latest messages of a channel",
    })
final class RootCommand {

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      scope = ScopeType.INHERIT,
      description =
          "table or json (default: table). With json, the last line of standard output is the"
              + " result or the error.")
  private Output.Format format = Output.Format.TABLE;

  @Option(
      names = "--debug",
      scope = ScopeType.INHERIT,
      description = "Show the stack traces of errors.")
  private boolean debug;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  private boolean help;

  @Option(names = "--version", description = "Show the version.")
  private boolean version;

  Output.Format format() {
    return format;
  }

  boolean isVersionWanted() {
    return version;
  }

  boolean isDebugging() {
    return debug;
  }

  /** Only the parser needs this flag. */
  boolean isHelpWanted() {
    return help;
  }
}
