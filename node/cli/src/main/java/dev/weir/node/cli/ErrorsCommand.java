package dev.weir.node.cli;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import dev.weir.node.foundation.text.SpellingSuggestions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Explains error codes. */
@Command(
    name = "errors",
    header = "Explains error codes, and what to do.",
    description = "Each error has a stable name and number. Without an argument, lists all errors.",
    footer = {"  weir errors OVERLOADED", "  weir errors 401"})
final class ErrorsCommand implements CliCommand {

  @Parameters(
      paramLabel = "CODE",
      arity = "0..1",
      completionCandidates = Names.class,
      description = "A name such as OVERLOADED, or a number such as 301.")
  private @Nullable String code;

  @Override
  public int run(CommandContext context) {
    if (code == null) {
      list(context.output());
    } else {
      explain(find(code), context.output());
    }
    return ExitStatus.OK;
  }

  private static void list(Output output) {
    TextTable table = TextTable.of("NUMBER", "CODE", "MEANING");
    List<Map<String, Object>> all = new ArrayList<>();
    for (ErrorCode each : ErrorCode.values()) {
      table.row(each.number(), each.name(), each.meaning());
      all.add(json(each));
    }
    if (output.isJson()) {
      output.json(Map.of("errors", all));
    } else {
      table.print(output);
    }
  }

  private static void explain(ErrorCode code, Output output) {
    if (output.isJson()) {
      output.json(json(code));
      return;
    }
    output.line(output.style().bold("%s (%d)".formatted(code.name(), code.number())));
    output.line("  meaning: " + code.meaning());
    output.line("  what to do: " + code.advice());
    output.line(
        code.isRetryable()
            ? "  the request can be retried"
            : "  clients do not retry the request automatically");
    output.line("  weir exits with status " + ExitStatus.of(code));
  }

  private static ErrorCode find(String text) {
    String name = text.toUpperCase(Locale.ROOT).replace('-', '_');
    return Arrays.stream(ErrorCode.values())
        .filter(each -> each.name().equals(name) || Integer.toString(each.number()).equals(name))
        .findFirst()
        .orElseThrow(() ->
            WeirException.invalid(
                "unknown error '%s'; %s"
                    .formatted(
                        text,
                        SpellingSuggestions.suggestion(name, Names.ALL)
                            .map("did you mean %s?"::formatted)
                            .orElse("weir errors lists all"))));
  }

  private static Map<String, Object> json(ErrorCode code) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("code", code.name());
    json.put("number", code.number());
    json.put("retryable", code.isRetryable());
    json.put("meaning", code.meaning());
    json.put("advice", code.advice());
    json.put("exit_status", ExitStatus.of(code));
    return json;
  }

  /** The names of all codes, for completion. */
  static final class Names implements Iterable<String> {
    static final List<String> ALL = Arrays.stream(ErrorCode.values()).map(ErrorCode::name).toList();

    @Override
    public Iterator<String> iterator() {
      return ALL.iterator();
    }
  }
}
