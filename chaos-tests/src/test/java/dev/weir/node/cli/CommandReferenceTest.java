package dev.weir.node.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cli.admin.AdminOptions;
import dev.weir.node.cli.command.NodeOptions;
import dev.weir.node.cli.command.SecurityOptions;
import dev.weir.node.cli.command.TimeoutOption;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Generates the command reference from the command tree, and compares it with the page. */
class CommandReferenceTest {

  private static final Path PAGE =
      Path.of(System.getProperty("weir.home"), "docs/operations/cli.md");
  private static final Set<Class<?>> CONNECTION_MIXINS =
      Set.of(NodeOptions.class, AdminOptions.class, TimeoutOption.class, SecurityOptions.class);
  private static final String TEMPLATE =
      """
      # Command reference

      <!-- Generated from the help texts: run CommandReferenceTest with -Dweir.docs.write. -->

      `weir help COMMAND` prints the same texts. [Using the command line](using-the-cli.md) covers the
      launcher, the output formats, and how to write channels, ids and times.

      %s

      ## Shared options

      Every command takes these:

      %s
      These apply to the commands that list them below:

      %s
      Exit status, unless a command lists its own: %s
      %s\
      """;

  private final CommandSpec root = CommandsInProcess.tree().getCommandSpec();

  @Test
  void page_matchesTheCommands() throws IOException {
    List<CommandSpec> commands = descendants(root).toList();
    String page =
        TEMPLATE.formatted(
            root.subcommands().keySet().stream()
                .map("[%1$s](#weir-%1$s)"::formatted)
                .collect(joining(" · ")),
            table(root.options().stream()),
            table(commands.stream().flatMap(CommandReferenceTest::connectionOptions)),
            exitStatuses(root),
            commands.stream().map(this::section).collect(joining()));
    if (System.getProperty("weir.docs.write") != null) {
      Files.writeString(PAGE, page);
    }
    assertThat(PAGE).as("rewrite the page with -Dweir.docs.write").hasContent(page);
  }

  private static Stream<CommandSpec> descendants(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(child -> child.getCommandSpec())
        .flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
  }

  private String section(CommandSpec command) {
    UsageMessageSpec usage = command.usageMessage();
    String heading = (root.equals(command.parent()) ? "## " : "### ") + command.qualifiedName(" ");
    String text = markdown(usage.header()[0] + " " + String.join("\n", usage.description()));
    Stream<OptionSpec> own =
        command.options().stream()
            .filter(option -> !option.hidden() && !option.inherited() && !isShared(option));
    String shared = connectionOptions(command).map(OptionSpec::longestName).collect(joining(", "));
    String statuses = exitStatuses(command);
    return Stream.of(
            heading,
            text,
            table(Stream.concat(command.positionalParameters().stream(), own)),
            shared.isEmpty() ? "" : markdown("Also takes " + shared + "."),
            statuses.equals(exitStatuses(root)) ? "" : "Exit status: " + statuses,
            command.subcommands().isEmpty()
                ? "```\n" + String.join("\n", usage.footer()).stripIndent() + "\n```"
                : "")
        .filter(block -> !block.isEmpty())
        .map(block -> "\n" + block.strip() + "\n")
        .collect(joining());
  }

  private static Stream<OptionSpec> connectionOptions(CommandSpec command) {
    return command.options().stream().filter(CommandReferenceTest::isShared);
  }

  private static boolean isShared(OptionSpec option) {
    return option.userObject() instanceof Field field
        && CONNECTION_MIXINS.contains(field.getDeclaringClass());
  }

  private static String table(Stream<? extends ArgSpec> arguments) {
    String rows = arguments.map(CommandReferenceTest::row).distinct().collect(joining());
    return rows.isEmpty() ? "" : "| argument | meaning |\n|---|---|\n" + rows;
  }

  private static String row(ArgSpec argument) {
    String label = argument.paramLabel();
    String name = argument.required() ? label : "[" + label + "]";
    String meaning = markdown(String.join(" ", argument.description()));
    if (argument instanceof OptionSpec option) {
      name = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + label);
      meaning += option.required() ? " Required." : "";
    }
    return "| `%s` | %s |\n".formatted(name.replace("|", "\\|"), meaning);
  }

  private static String exitStatuses(CommandSpec command) {
    return command.usageMessage().exitCodeList().entrySet().stream()
        .map(status -> "**%s** %s".formatted(status.getKey().strip(), status.getValue()))
        .collect(joining(" · "));
  }

  /** Marks options, environment variables and indented lines as code. */
  private static String markdown(String help) {
    return help.replaceAll("--[a-z][a-z-]*|-o json|\\$[A-Z_]+", "`$0`").replace("\n  ", "\n    ");
  }
}
