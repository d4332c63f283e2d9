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
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command reference from the command tree, and compares it with the page. */
class CommandReferenceTest {

  private static final Path PAGE =
      Path.of(System.getProperty("weir.home"), "docs/operations/cli.md");
  private static final Set<Class<?>> CONNECTION_MIXINS =
      Set.of(NodeOptions.class, AdminOptions.class, TimeoutOption.class, SecurityOptions.class);
  private static final Pattern EXIT_SENTENCE =
      Pattern.compile("[^.]*[Ee]xit(?:s with| code)[^.]*\\.");

  /** Repeats the shared meaning of this status in other words. */
  private static final String NO_NODE = "**69** no node answered";

  private static final String MARKER =
      "<!-- Generated below this line."
          + " To update, run CommandReferenceTest with -Dweir.docs.write. -->\n";
  private static final String TEMPLATE =
      """

      ## Shared options

      Every command takes these:

      %s
      A command that calls nodes takes those of the following that apply:

      %s
      Exit status, with the exceptions below: %s

      ## Commands

      | Command | What it does |
      |---|---|
      %s\
      """;

  private final CommandSpec root = CommandsInProcess.tree().getCommandSpec();

  @Test
  void page_matchesTheCommands() throws IOException {
    List<CommandSpec> commands = descendants(root).toList();
    String text = Files.readString(PAGE);
    assertThat(text).contains(MARKER);
    String page =
        text.substring(0, text.indexOf(MARKER))
            + MARKER
            + TEMPLATE.formatted(
                list(root.options().stream()),
                list(commands.stream().flatMap(CommandReferenceTest::connectionOptions)),
                String.join("; ", exitStatuses(root)) + ".",
                commands.stream()
                    .filter(command -> command.subcommands().isEmpty())
                    .map(this::row)
                    .collect(joining()));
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

  private String row(CommandSpec command) {
    String statuses =
        exitStatuses(command).stream()
            .filter(status -> !exitStatuses(root).contains(status))
            .filter(status -> !status.equals(NO_NODE))
            .collect(joining("; "));
    return "| `%s` | %s%s |\n"
        .formatted(
            command.qualifiedName(" "),
            markdown(summary(command)),
            statuses.isEmpty() ? "" : " Exit status: " + statuses + ".");
  }

  /** The rest of a command's description repeats the guides, and stays in its help. */
  private static String summary(CommandSpec command) {
    String description = String.join("\n", command.usageMessage().description());
    return command.usageMessage().header()[0]
        + EXIT_SENTENCE
            .matcher(description)
            .results()
            .map(MatchResult::group)
            .map(sentence -> " " + sentence.strip())
            .collect(joining());
  }

  private static Stream<OptionSpec> connectionOptions(CommandSpec command) {
    return command.options().stream().filter(CommandReferenceTest::isShared);
  }

  private static boolean isShared(OptionSpec option) {
    return option.userObject() instanceof Field field
        && CONNECTION_MIXINS.contains(field.getDeclaringClass());
  }

  private static String list(Stream<OptionSpec> options) {
    return options.map(CommandReferenceTest::item).distinct().collect(joining());
  }

  private static String item(OptionSpec option) {
    return "- `%s%s`: %s\n"
        .formatted(
            String.join(", ", option.names()),
            option.arity().max() == 0 ? "" : " " + option.paramLabel(),
            markdown(String.join(" ", option.description())));
  }

  private static List<String> exitStatuses(CommandSpec command) {
    return command.usageMessage().exitCodeList().entrySet().stream()
        .map(status -> "**%s** %s".formatted(status.getKey().strip(), status.getValue()))
        .toList();
  }

  /** Marks options and environment variables as code. */
  private static String markdown(String help) {
    return help.replaceAll("--[a-z][a-z-]*|-o json|\\$[A-Z_]+", "`$0`");
  }
}
