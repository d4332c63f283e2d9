package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cli.command.AnsiStyle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Checks the layout of help against two golden files, which {@code -Dweir.docs.write} rewrites.
 * {@code CommandReferenceTest} checks the texts of all commands.
 */
class HelpTest {

  private static final Path GOLDEN = Path.of("src/test/resources/dev/weir/node/cli/help");

  private final CommandFixture fixture = new CommandFixture();

  @ParameterizedTest
  @ValueSource(strings = {"history", "region"})
  void help_isAsReviewed(String name) throws IOException {
    assertThat(fixture.run(name, "--help")).isZero();
    Path golden = GOLDEN.resolve(name + ".txt");
    if (System.getProperty("weir.docs.write") != null) {
      Files.writeString(golden, fixture.out());
    }
    assertThat(fixture.out()).isEqualTo(Files.readString(golden));
  }

  @Test
  void noArguments_showTheOverview() {
    assertThat(fixture.run()).isZero();
    assertThat(fixture.out())
        .contains("Usage: weir ")
        .contains("Your own tables:\n  proxy ", "Chat messages:\n  history ")
        .contains("\nHelp:\n  errors ");
    String overview = fixture.out();
    assertThat(fixture.run("help")).isZero();
    assertThat(fixture.out()).isEqualTo(overview);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommand_hasCompleteHelp(CommandLine command) {
    String name = command.getCommandSpec().qualifiedName(" ").substring("weir".length());
    assertThat(fixture.run((name + " --help").strip().split(" "))).isZero();
    String help = fixture.out();
    assertThat(fixture.run(("help" + name).split(" "))).isZero();
    assertThat(fixture.out()).isEqualTo(help);

    assertThat(command.getCommandSpec().usageMessage().header()).hasSize(1);
    assertThat(help).contains("\nExamples:\n").contains("\nExit codes:\n").contains("--output");
    assertThat(help.lines()).allMatch(line -> line.length() <= 100);
  }

  static Stream<CommandLine> commands() {
    CommandLine tree =
        CommandTree.of(
            new RootCommand(), Weir.allCommands(), () -> CommandFixture.NOW, new AnsiStyle(false));
    return flat(tree);
  }

  private static Stream<CommandLine> flat(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        List.copyOf(command.getSubcommands().values()).stream().flatMap(HelpTest::flat));
  }
}
