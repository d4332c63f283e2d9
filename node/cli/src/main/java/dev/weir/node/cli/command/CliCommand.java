package dev.weir.node.cli.command;

import dev.weir.messages.WeirException;

/**
 * A command or subcommand of {@code weir}: a class with picocli's {@code @Command} annotation,
 * whose fields are its options and arguments.
 *
 * <p>Another module adds one by naming a public class with a public no-argument constructor in
 * {@code META-INF/services/dev.weir.node.cli.command.CliCommand}. The command needs a name, a
 * one-line header, and examples in its footer. It inherits {@code --help}, {@code --output} and
 * {@code --debug}. The mixin {@link NodeOptions} adds the connection options.
 */
public interface CliCommand {

  /**
   * Runs the command.
   *
   * @return an {@link ExitStatus}
   * @throws WeirException reported to the user with its code and advice
   * @throws Exception reported as an internal error
   */
  int run(CommandContext context) throws Exception;
}
