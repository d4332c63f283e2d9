package dev.weir.node.cli.command;

import dev.weir.messages.WeirException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that only groups subcommands. Running it without one is a usage error. */
public abstract class CommandGroup implements CliCommand {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public final int run(CommandContext context) {
    throw WeirException.invalid(
        "missing subcommand: use one of " + String.join(", ", spec.subcommands().keySet()));
  }
}
