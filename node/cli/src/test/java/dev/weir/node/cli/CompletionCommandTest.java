package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts in the shells that are installed. */
@Timeout(60)
class CompletionCommandTest {

  private static final Map<String, String> COMPLETED =
      Map.of(
          "weir hist", "history",
          "weir -o json region ev", "evacuate",
          "weir history 42 --bef", "--before",
          "weir history 42 --level st", "strong",
          "weir region status -o j", "json",
          "weir help expo", "export",
          "weir errors OVERL", "OVERLOADED");

  /** Each loads the script and defines {@code tab}, which prints what a line is completed with. */
  private static final Map<String, String> DRIVERS =
      Map.of(
          "bash",
              """
              source ./script
              tab() {
                COMP_WORDS=($1); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                _weir weir "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD-1]}"
                echo "${COMPREPLY[@]}"
              }
              """,
          "zsh",
              """
              zmodload zsh/zpty
              zpty z zsh -fi
              zpty -w z 'autoload compinit; compinit -uD; source ./script; weir() { echo "<${@[-1]}>." }'
              zpty -w z 'weir ready'; zpty -r z out '*<ready>.*'
              tab() { zpty -w z "$1"$'\\t'; zpty -r z out '*<*>.*'; echo ${${out##*<}%%>*} }
              """,
          "fish",
              """
              source ./script
              function tab; complete -C $argv[1]; end
              """);

  @ParameterizedTest
  @ValueSource(strings = {"bash", "zsh", "fish"})
  void tab_completesCommandsOptionsAndValues(String shell, @TempDir Path folder) throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/bin", shell)), shell + " is not installed");
    CommandFixture fixture = new CommandFixture();
    assertThat(fixture.run("completion", shell)).isZero();
    Files.writeString(folder.resolve("script"), fixture.out());
    StringBuilder program = new StringBuilder(DRIVERS.get(shell));
    COMPLETED.keySet().forEach(line -> program.append("tab '%s'\n".formatted(line)));
    Path printed = folder.resolve("printed");
    ProcessBuilder builder =
        new ProcessBuilder("/bin/" + shell, "-c", program.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(printed.toFile());
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().putAll(Map.of("HOME", folder.toString(), "TERM", "xterm"));

    Process process = builder.start();
    try {
      process.waitFor();
    } finally {
      process.destroy();
    }

    assertThat(Files.readAllLines(printed)).containsExactlyElementsOf(COMPLETED.values());
  }
}
