package dev.weir.node.cli;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cli.admin.AdminOptions;
import dev.weir.node.cli.command.NodeOptions;
import dev.weir.node.cli.command.SecurityOptions;
import dev.weir.node.cli.command.TimeoutOption;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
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
      Several commands take these:

      %s
      Exit status, with exceptions under each command: %s

      ## Commands
      %s\
      """;

  private final CommandSpec root = CommandsInProcess.tree().getCommandSpec();

  /** The descriptions of each argument's name, one for every command that takes it. */
  private final Map<String, List<String>> descriptions =
      descendants(root)
          .flatMap(CommandReferenceTest::arguments)
          .collect(
              groupingBy(
                  CommandReferenceTest::name, mapping(CommandReferenceTest::item, toList())));

  /** The first command that has each option. Later commands refer to it. */
  private final Map<String, String> describedAt = new HashMap<>();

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
                list(
                    commands.stream()
                        .flatMap(CommandReferenceTest::arguments)
                        .filter(this::isRepeated)),
                String.join("; ", exitStatuses(root)) + ".",
                commands.stream()
                    .filter(command -> command.subcommands().isEmpty())
                    .map(this::section)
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

  private String section(CommandSpec command) {
    String name = command.qualifiedName(" ");
    boolean forContributors = name.matches("weir (bench|sim).*");
    List<ArgSpec> arguments = forContributors ? List.of() : arguments(command).toList();
    String common =
        arguments.stream()
            .filter(this::isRepeated)
            .map(argument -> "`" + name(argument) + "`")
            .collect(joining(", "));
    String statuses =
        exitStatuses(command).stream()
            .filter(status -> !exitStatuses(root).contains(status))
            .filter(status -> !status.equals(NO_NODE))
            .collect(joining("; "));
    return Stream.of(
            "### " + name,
            markdown(summary(command)) + (common.isEmpty() ? "" : " Takes " + common + "."),
            arguments.stream()
                .filter(argument -> !isRepeated(argument))
                .map(argument -> itemOrReference(argument, name))
                .collect(joining()),
            statuses.isEmpty() ? "" : "Exit status: " + statuses + ".")
        .filter(block -> !block.isEmpty())
        .map(block -> "\n" + block.strip() + "\n")
        .collect(joining());
  }

  private String itemOrReference(ArgSpec argument, String command) {
    String first = describedAt.computeIfAbsent(item(argument), _ -> command);
    return first.equals(command) || argument.isPositional()
        ? item(argument)
        : "- `%s`: As in `%s`.\n".formatted(name(argument), first);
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

  private static Stream<ArgSpec> arguments(CommandSpec command) {
    return Stream.concat(
        command.positionalParameters().stream(),
        command.options().stream()
            .filter(option -> !option.hidden() && !option.inherited() && !isShared(option)));
  }

  /** Whether several commands take the argument, all with one meaning. */
  private boolean isRepeated(ArgSpec argument) {
    List<String> all = descriptions.getOrDefault(name(argument), List.of());
    return all.size() > 1 && Set.copyOf(all).size() == 1;
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }

  private static Stream<OptionSpec> connectionOptions(CommandSpec command) {
    return command.options().stream().filter(CommandReferenceTest::isShared);
  }

  private static boolean isShared(OptionSpec option) {
    return option.userObject() instanceof Field field
        && CONNECTION_MIXINS.contains(field.getDeclaringClass());
  }

  private static String list(Stream<? extends ArgSpec> arguments) {
    return arguments.map(CommandReferenceTest::item).distinct().collect(joining());
  }

  private static String item(ArgSpec argument) {
    String label = argument.paramLabel();
    String name = argument.required() ? label : "[" + label + "]";
    String meaning = markdown(String.join(" ", argument.description()));
    if (argument instanceof OptionSpec option) {
      name = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + label);
      meaning += option.required() ? " Required." : "";
    }
    return "- `%s`: %s\n".formatted(name, meaning);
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
