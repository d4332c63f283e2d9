package dev.weir.node.cli.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.weir.messages.WeirException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Reads the file of {@code weir copy plan} as people and their editors save it. */
class CopyFileOptionsTest {

  private static final String FILE =
      """
      tables: [chat.messages, chat.users]
      to:
        contact-points: [10.0.1.1:9042, 10.0.1.2:9042]
        local-datacenter: no
        username: 010
      """;

  @TempDir private Path directory;

  static Stream<byte[]> sameFile() {
    String commas = FILE.replace("[", "").replace("]", "");
    String dashes = FILE.replace(" [chat.messages, chat.users]", "\n- chat.messages\n- chat.users");
    return Stream.of(
        FILE.getBytes(UTF_8),
        commas.getBytes(UTF_8),
        FILE.replace(' ', (char) 0xa0).getBytes(UTF_8),
        dashes.getBytes(UTF_8),
        ("\ufeff" + FILE.replace("\n", "\r\n")).getBytes(UTF_8),
        ("\ufeff" + FILE).getBytes(UTF_16LE),
        ("\ufeff" + FILE).getBytes(UTF_16BE),
        ("# Zürich\n---\n" + FILE + "---\n").getBytes(UTF_8));
  }

  @ParameterizedTest
  @MethodSource
  void sameFile(byte[] content) throws IOException {
    assertThat(read(content))
        .isEqualTo(
            """
            {"tables":["chat.messages","chat.users"],"to":{"contact-points":\
            ["10.0.1.1:9042","10.0.1.2:9042"],"local-datacenter":"no","username":"010"}}\
            """);
  }

  static Stream<Arguments> mistake_isNamed() {
    return Stream.of(
        arguments("# nothing\n", "to.yaml is empty"),
        arguments("tables:chat.messages\n", "line 1: expected 'key: value'"),
        arguments("to:\n\tusername: weir\n", "line 2: not YAML: found character '\\t(TAB)'"),
        arguments("to:\n  password: \"secret\n", "line 3: not YAML"),
        arguments(FILE + "  username: b\n", "line 6: username occurs twice"),
        arguments(FILE + "---\n" + FILE, "line 7: a second document"),
        arguments("# Zürich\n" + FILE, "the text is not UTF-8"),
        arguments("to: &self {to: *self}\n", "8 levels"),
        arguments("#".repeat(70_000), "larger than"),
        arguments("into: {id: message_id}\n", "add --into weir"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource
  void mistake_isNamed(String content, String message) {
    assertThatThrownBy(() -> read(content.getBytes(ISO_8859_1)))
        .isInstanceOf(WeirException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("secret");
  }

  @Test
  void intoWeir_needsNoSection_andKeepsOne() throws IOException {
    assertThat(read("tables: a.b".getBytes(UTF_8), "--into", "WEIR"))
        .isEqualTo("{\"tables\":[\"a.b\"],\"into\":{}}");
    assertThat(read("into: {id: n}".getBytes(UTF_8), "--into", "WEIR"))
        .isEqualTo("{\"into\":{\"id\":\"n\"}}");
  }

  @Test
  void emptySection_reachesTheNode() throws IOException {
    assertThat(read("to:\n  tls:\n".getBytes(UTF_8))).isEqualTo("{\"to\":{\"tls\":{}}}");
  }

  private String read(byte[] content, String... arguments) throws IOException {
    CopyFileOptions options = CommandLine.populateCommand(new CopyFileOptions(), arguments);
    return new String(options.read(Files.write(directory.resolve("to.yaml"), content)), UTF_8);
  }
}
