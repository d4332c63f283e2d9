package dev.weir.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.foundation.text.ShellQuoting;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a shell's completion script: a template filled with the {@link CompletionTable}. */
@Command(
    name = "completion",
    header = "Prints the completion script for bash, zsh or fish.",
    description = "The Tab key then completes commands, options, their values and files.",
    footer = {
      "  source <(weir completion bash)",
      "  source <(weir completion zsh)      after compinit",
      "  weir completion fish > ~/.config/fish/completions/weir.fish",
    })
final class CompletionCommand implements CliCommand {

  /** The shells that have a script. */
  enum Dialect {
    BASH,
    ZSH,
    FISH
  }

  @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish.")
  private Dialect dialect = Dialect.BASH;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public int run(CommandContext context) throws IOException {
    StringBuilder cases = new StringBuilder();
    CompletionTable.of(spec.root()).forEach((choice, keys) -> cases.append(branch(keys, choice)));
    String name = "completion." + dialect.name().toLowerCase(Locale.ROOT);
    try (InputStream template = CompletionCommand.class.getResourceAsStream(name)) {
      String script =
          new String(Objects.requireNonNull(template).readAllBytes(), UTF_8)
              .replace("#CASES\n", cases);
      if (context.output().isJson()) {
        context.output().json(Map.of("script", script));
      } else {
        context.output().text(script);
      }
    }
    return ExitStatus.OK;
  }

  private String branch(List<String> keys, CompletionTable.Choice choice) {
    String words = quoted(choice.words(), " ");
    return switch (dialect) {
      case BASH, ZSH ->
          "    %s) choices=(%s) files=%s ;;\n".formatted(quoted(keys, "|"), words, choice.files());
      case FISH ->
          "        case %s; printf '%%s\\n' %s %s\n"
              .formatted(quoted(keys, " "), choice.files(), words);
    };
  }

  private static String quoted(List<String> words, String separator) {
    return words.stream().map(ShellQuoting::quoted).collect(Collectors.joining(separator));
  }
}
