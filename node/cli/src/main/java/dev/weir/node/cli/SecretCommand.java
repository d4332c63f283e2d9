package dev.weir.node.cli;

import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.CommandGroup;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.foundation.auth.SecretFile;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code weir secret}: protects a cluster without a certificate authority. */
@Command(
    name = "secret",
    header = "Creates the secret that protects a cluster.",
    description = "Nodes and commands that share a secret use mutual TLS.",
    subcommands = SecretCommand.CreateCommand.class,
    footer = "  weir secret create weir.secret")
final class SecretCommand extends CommandGroup {

  /** Writes a new secret file. */
  @Command(
      name = "create",
      header = "Writes a new secret file for all hosts.",
      description =
          "The file grants all permissions on the nodes, so keep it from applications. CQL drivers"
              + " do not need it.",
      footer = {
        "  weir secret create weir.secret",
        "  weir status --secret weir.secret",
      })
  static final class CreateCommand implements CliCommand {

    @Parameters(paramLabel = "FILE", description = "The file to create. It must not exist.")
    private Path file = Path.of("weir.secret");

    @Override
    public int run(CommandContext context) {
      String fingerprint = SecretFile.create(file);
      if (context.output().isJson()) {
        context.output().json(Map.of("file", file.toString(), "fingerprint", fingerprint));
      }
      context.output().line("created " + file);
      context.output().line("SHA-256 fingerprint of the console's certificate: " + fingerprint);
      context
          .output()
          .line("Copy it to each node's host, and name it with --secret or $WEIR_SECRET_FILE.");
      return ExitStatus.OK;
    }
  }
}
