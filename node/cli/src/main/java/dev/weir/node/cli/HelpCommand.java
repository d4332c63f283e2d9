package dev.weir.node.cli;

import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains commands. */
@Command(
    name = "help",
    header = "Explains a command.",
    description = "Without an argument, lists all commands.",
    footer = "  weir help import")
final class HelpCommand implements CliCommand {

  @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "Command name, such as import.")
  private List<String> names = List.of();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public int run(CommandContext context) {
    CommandLine command = spec.root().commandLine();
    for (String name : names) {
      CommandLine next = command.getSubcommands().get(name);
      if (next == null) {
        throw new UnmatchedArgumentException(command, List.of(name));
      }
      command = next;
    }
    Weir.usage(command, context.output());
    return ExitStatus.OK;
  }
}
