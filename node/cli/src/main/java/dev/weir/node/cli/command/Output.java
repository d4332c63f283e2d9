package dev.weir.node.cli.command;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.embedded.DatabaseException;
import dev.weir.node.foundation.text.ControlCharacters;
import dev.weir.node.foundation.text.FileErrors;
import dev.weir.node.foundation.text.MultilineError;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/**
 * Prints a command's results to standard output, and its notes to standard error.
 *
 * <p>With {@code -o json}, standard output holds only JSON: one value a line, the result last.
 * Control characters are escaped here, so one call prints one line.
 */
public final class Output {

  /** How results are written. */
  public enum Format {
    TABLE,
    JSON
  }

  /**
   * The reader of standard output, such as {@code head}, has closed it. The command ends silently.
   */
  public static final class Closed extends RuntimeException {
    Closed() {
      super("standard output is closed", null, false, false);
    }
  }

  private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

  private final StandardStreams streams;
  private final Format format;
  private final AnsiStyle style;

  public Output(StandardStreams streams, Format format, AnsiStyle style) {
    this.streams = streams;
    this.format = format;
    this.style = style;
  }

  public boolean isJson() {
    return format == Format.JSON;
  }

  public AnsiStyle style() {
    return style;
  }

  /** Prints a line of text; nothing with {@code -o json}. */
  public void line(String text) {
    if (!isJson()) {
      print(style.render(text));
    }
  }

  /** Prints text unescaped, in either format. */
  public void text(String text) {
    streams.out().print(text);
  }

  /**
   * Prints a value as one line of JSON, whatever the format.
   *
   * @param value maps, lists, records, strings, numbers; 64-bit ids as strings, because JavaScript
   *     and jq round them
   */
  public void json(Object value) {
    print(ControlCharacters.escapeJson(Json.MAPPER.writeValueAsString(value)));
  }

  /** Clears the terminal, or else prints a blank line; nothing with {@code -o json}. */
  public void redraw() {
    if (isJson()) {
      return;
    }
    if (streams.isTerminal(1)) {
      streams.out().print(CLEAR_SCREEN);
    } else {
      streams.out().println();
    }
  }

  /** Prints a line on standard error. */
  public void note(String text) {
    streams.err().println(style.render(text));
  }

  /** Standard error itself, for progress bars and traces. */
  public PrintStream err() {
    return streams.err();
  }

  public boolean errIsTerminal() {
    return streams.isTerminal(2);
  }

  /** Flushes standard output. Throws if it is closed or cannot be written. */
  public void flush() {
    streams.out().flushOrThrow();
  }

  /** Reports a failure on standard error and, with {@code -o json}, as the last line of output. */
  public void failure(String code, int number, String message, String advice) {
    failure(code, number, List.of(message), advice);
  }

  private void failure(String code, int number, List<String> lines, String advice) {
    String plain = lines.stream().map(TerminalEscaping::text).collect(Collectors.joining("\n"));
    streams.err().println("weir: " + code + ": " + plain);
    note("  what to do: " + advice);
    if (isJson()) {
      Map<String, Object> error = new LinkedHashMap<>();
      error.put("code", code);
      error.put("number", number);
      error.put("message", plain);
      error.put("advice", advice);
      json(Map.of("error", error));
    }
  }

  /** Reports the failure of a command, such as {@code weir history}. */
  public void failure(WeirException failure, String command) {
    ErrorCode code = failure.code();
    String message = failure.getMessage();
    // The client's messages name the file but not the reason.
    if (failure.getCause() instanceof FileSystemException cause
        && !message.contains(FileErrors.reason(cause))) {
      message += ": " + FileErrors.reason(cause);
    }
    List<String> lines =
        failure instanceof MultilineError || failure instanceof DatabaseException
            ? message.lines().toList()
            : List.of(message);
    boolean isMisuse = code == ErrorCode.INVALID_ARGUMENT && failure.advice().equals(code.advice());
    String advice = isMisuse ? "See " + command + " --help." : failure.advice();
    failure(code.name(), code.number(), lines, advice);
  }

  private void print(String text) {
    streams.out().println(text);
    if (streams.isTerminal(1)) {
      streams.out().flush();
    }
  }

  /** Creates the mapper lazily, because that takes a noticeable part of a short command's time. */
  private static final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
  }
}
