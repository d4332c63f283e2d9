package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.MessageId;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ProgressLine;
import dev.weir.node.foundation.text.HostileText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;
import tools.jackson.databind.json.JsonMapper;

/** No name, message or file starts a line of output, or sends a control character to a terminal. */
final class HostileTextTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final CommandFixture fixture = new CommandFixture();
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "?",
        "help ?",
        "errors ?",
        "get 42 ?",
        "history 42 --before ?",
        "history 42 --?",
        "node --set ?=1",
        "node --set region=?",
        "region restore ?"
      })
  void errors(String command) {
    assertDefused(
        Arrays.stream(command.split(" "))
            .map(word -> word.replace("?", HostileText.TEXT))
            .toArray(String[]::new));
  }

  @Test
  void messages() {
    MessageId id = fixture.store(42, "2020-01-01T00:00:00Z", HostileText.TEXT);
    assertDefused("history", "42");
    assertDefused("history", "42", "--all");
    assertDefused("export", "42", "-");
    assertDefused("get", "42", id.toString());
    assertThat(fixture.json().findValue("content").asString()).isEqualTo(HostileText.TEXT);
  }

  @Test
  void importedNames_andRejectedLines() throws IOException {
    String line = "{\"channel\":%1$s,\"at\":%2$s,\"author\":%1$s,\"content\":\"hi\"}\n";
    String text = JSON.writeValueAsString(HostileText.TEXT);
    Path file =
        Files.writeString(
            directory.resolve("a\nFORGED\u001b.ndjson"),
            line.formatted(text, "\"2020-01-01T00:00:00Z\"") + line.formatted(text, text));
    assertDefused("import", file.toString());
    assertDefused("import", file + ".missing");
    assertDefused("history", HostileText.TEXT);
    assertDefused("channels", "--names");
    assertDefused("export", "--all", "-");
    assertDefused("import", "--check", file.toString());
  }

  @Test
  void configurations() throws IOException {
    Path file = Files.writeString(directory.resolve("a\nFORGED\u001b.yaml"), "region: eu\n");
    assertDefused("config", "check", file.toString());
    Files.writeString(file, "region: \"a\\nFORGED\\e\"\nlisten: nowhere\n");
    assertDefused("config", "check", file.toString());
    assertThat(fixture.err()).contains("\n  region = ", "\n  listen = ");
  }

  @Test
  void commandThatEscapesNothing_keepsItsOwnColoursOnly() {
    fixture.terminals = Set.of(1, 2);
    fixture.run(List.of(new Careless()), "careless", "--debug");
    assertThat(fixture.out()).startsWith("\u001b[1m").endsWith("\u001b[0m\n");
    HostileText.assertDefused(fixture.out().replaceAll("\u001b\\[[01]m", ""));
    HostileText.assertDefused(fixture.err().replace("\r\u001b[K", ""));
  }

  private void assertDefused(String... command) {
    for (String format : List.of("table", "json")) {
      fixture.run(
          Stream.concat(Stream.of("--debug", "-o", format), Arrays.stream(command))
              .toArray(String[]::new));
      HostileText.assertDefused(fixture.out() + fixture.err());
    }
  }

  @Command(name = "careless", header = "Prints text as it comes.")
  static final class Careless implements CliCommand {
    @Override
    public int run(CommandContext context) {
      context.output().line(context.output().style().bold(HostileText.TEXT));
      context.output().note(HostileText.TEXT);
      new ProgressLine(context.output()).show(HostileText.TEXT);
      throw new IllegalStateException(HostileText.TEXT);
    }
  }
}
