package dev.weir.node.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The completion candidates for each position, derived from the command tree. The scripts embed
 * this table, so the Tab key starts no JVM.
 *
 * <p>The key {@code weir history} has the command's arguments, {@code weir history -} its options,
 * and {@code weir history --level} that option's values.
 */
final class CompletionTable {

  /** Fixed words, and whether file names are offered beside them. */
  record Choice(List<String> words, boolean files) {}

  private CompletionTable() {}

  /** Each choice with the keys that lead to it. */
  static Map<Choice, List<String>> of(CommandSpec root) {
    Map<Choice, List<String>> table = new LinkedHashMap<>();
    add(root, (key, choice) -> table.computeIfAbsent(choice, _ -> new ArrayList<>()).add(key));
    return table;
  }

  private static void add(CommandSpec command, BiConsumer<String, Choice> table) {
    String path = command.qualifiedName(" ");
    CommandSpec parent = command.userObject() instanceof HelpCommand ? command.root() : command;
    table.accept(
        path,
        parent.subcommands().isEmpty()
            ? values(command.positionalParameters())
            : new Choice(List.copyOf(parent.subcommands().keySet()), false));
    List<OptionSpec> options = command.options().stream().filter(each -> !each.hidden()).toList();
    table.accept(
        path + " -", new Choice(options.stream().map(OptionSpec::longestName).toList(), false));
    for (OptionSpec option : options) {
      if (option.arity().min() > 0) {
        for (String name : option.names()) {
          table.accept(path + " " + name, values(List.of(option)));
        }
      }
    }
    command.subcommands().values().forEach(each -> add(each.getCommandSpec(), table));
  }

  private static Choice values(List<? extends ArgSpec> arguments) {
    List<String> words = new ArrayList<>();
    boolean files = false;
    for (ArgSpec argument : arguments) {
      if (argument.completionCandidates() != null) {
        argument
            .completionCandidates()
            .forEach(word ->
                words.add(argument.typeInfo().isEnum() ? word.toLowerCase(Locale.ROOT) : word));
      }
      files |= argument.type().equals(Path.class) || argument.paramLabel().contains("FILE");
    }
    return new Choice(words, files);
  }
}
