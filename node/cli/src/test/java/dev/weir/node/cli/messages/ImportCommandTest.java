package dev.weir.node.cli.messages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.AppendAll;
import dev.weir.messages.Body;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Message;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.CommandFixture;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportCommandTest {

  private static final ChannelId UBUNTU = ChannelId.ofName("#ubuntu");

  @TempDir private Path folder;
  private final CommandFixture fixture = new CommandFixture();
  private Path file;

  @BeforeEach
  void writeFile() throws IOException {
    file = folder.resolve("chat.ndjson");
    Files.writeString(file, lines(0, 5_000));
  }

  @Test
  void twice_addsNothing() {
    assertThat(fixture.run("import", file.toString(), "-o", "json")).isZero();
    assertThat(fixture.json().get("new").asLong()).isEqualTo(5_000);
    assertThat(fixture.json().get("messages").asLong()).isEqualTo(5_000);
    assertThat(fixture.json().get("channels").asLong()).isEqualTo(1);
    assertThat(fixture.err()).isEmpty();

    assertThat(fixture.run("import", file.toString(), "-o", "json")).isZero();
    assertThat(fixture.json().get("new").asLong()).isZero();
    assertThat(fixture.json().get("messages").asLong()).isEqualTo(5_000);
    assertThat(fixture.node.messages(UBUNTU)).hasSize(5_000);
  }

  @Test
  void table_isHumanReadable() {
    assertThat(fixture.run("import", file.toString())).isZero();
    assertThat(fixture.out())
        .startsWith(
            "MESSAGES  NEW    CHANNELS  REJECTED  SECONDS  PER SECOND\n5,000     5,000  1 ");
  }

  @Test
  void authorAndDateOrder_completeATable() throws IOException {
    Files.writeString(file, "Timestamp,Contents,Attachments\n01/02/99 10:00,hello,\n");

    assertThat(
            fixture.run(
                "import",
                file.toString(),
                "--channel=#ubuntu",
                "--author=jo",
                "--date-order=dmy",
                "--zone=UTC"))
        .isZero();
    var message = fixture.node.messages(UBUNTU).getFirst();
    assertThat(message.author()).isEqualTo(ChannelId.stableId("jo"));
    assertThat(message.id().time()).isEqualTo("1999-02-01T10:00:00Z");
  }

  @Test
  void standardInput_isReadToo() {
    fixture.input = lines(0, 10).getBytes(StandardCharsets.UTF_8);

    assertThat(fixture.run("import", "-", "-o", "json")).isZero();
    assertThat(fixture.json().get("new").asLong()).isEqualTo(10);
  }

  @Test
  void badLines_areReportedAndCounted() throws IOException {
    Files.writeString(file, "bad\n".repeat(30) + lines(0, 3) + "\n\nbad \u001b[2J\n");

    assertThat(fixture.run("import", file.toString(), "-o", "json")).isEqualTo(ExitStatus.FAILED);

    assertThat(fixture.json().get("rejected").asLong()).isEqualTo(31);
    assertThat(fixture.json().get("new").asLong()).isEqualTo(3);
    assertThat(fixture.json().get("rejections").size()).isEqualTo(20);
    assertThat(fixture.json().at("/rejections/0/line").asLong()).isEqualTo(1);
    assertThat(fixture.err().lines().toList())
        .hasSize(21)
        .startsWith("line 1: not JSON: Unrecognized token 'bad'")
        .endsWith("more lines were rejected; the summary counts them");
  }

  @Test
  void failure_saysHowToResume_andTheSameCommandResumes() {
    AtomicInteger appends = new AtomicInteger();
    fixture.node.failWhen(request ->
        request instanceof AppendAll && appends.incrementAndGet() > 5
            ? Optional.of(new WeirException(ErrorCode.UNAUTHENTICATED, "who are you?"))
            : Optional.empty());
    assertThat(fixture.run("import", file.toString(), "--concurrency", "1"))
        .isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.err())
        .startsWith("weir: UNAUTHENTICATED: who are you?; the import stopped after 2,000 messages");
    assertThat(folder.resolve("chat.ndjson.weir-import")).exists();
    fixture.node.failWhen(_ -> Optional.empty());

    assertThat(fixture.run("import", file.toString(), "-o", "json")).isZero();
    assertThat(fixture.json().get("resumed_at_line").asLong()).isEqualTo(2_000);
    assertThat(fixture.err()).isEqualTo("resuming after 2,000 messages\n");
    assertThat(fixture.node.messages(UBUNTU)).hasSize(5_000);
    assertThat(folder.resolve("chat.ndjson.weir-import")).doesNotExist();
  }

  @Test
  void interrupted_stopsCleanly_andRestartStartsOver() {
    Path state = folder.resolve("state");
    AtomicInteger appends = new AtomicInteger();
    fixture.node.failWhen(request -> {
      if (request instanceof AppendAll && appends.incrementAndGet() == 1) {
        fixture.signals.stop(Duration.ZERO);
      }
      return Optional.empty();
    });

    String[] command = {"import", file.toString(), "-o", "json", "--state", state.toString()};
    assertThat(fixture.run(command)).isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.json().get("stopped").asBoolean()).isTrue();
    assertThat(fixture.err()).contains("the same command resumes");
    assertThat(state).exists();

    fixture.node.failWhen(_ -> Optional.empty());
    assertThat(
            fixture.run(
                "import", file.toString(), "-o", "json", "--restart", "--state", state.toString()))
        .isZero();
    assertThat(fixture.json().get("resumed_at_line").asLong()).isZero();
    assertThat(fixture.node.messages(UBUNTU)).hasSize(5_000);
  }

  @Test
  void missingFile_isReported() {
    assertThat(fixture.run("import", folder.resolve("nowhere").toString(), "-o", "json"))
        .isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.json().at("/error/code").asString()).isEqualTo("FILE_UNREADABLE");
  }

  @Test
  void exportedChannel_canBeImportedAgain() throws IOException {
    fixture.run("import", file.toString());
    fixture.run("history", "#ubuntu", "--all", "-o", "json");
    Path export = folder.resolve("export.ndjson");
    Files.writeString(
        export,
        fixture
            .out()
            .lines()
            .filter(line -> line.contains("\"id\""))
            .collect(Collectors.joining("\n")));

    assertThat(fixture.run("import", export.toString(), "-o", "json")).isZero();
    assertThat(fixture.json().get("messages").asLong()).isEqualTo(5_000);
    assertThat(fixture.json().get("new").asLong()).isZero();
  }

  @Test
  void check_needsNoNode_andLeavesNoFile() throws IOException {
    Files.writeString(
        file,
        "Title\n"
            + "channel,at,author,text\n"
            + "42,1500000060,1,a\n"
            + "42,1500000000,2,bc\n"
            + "42,1900000000,2,d\n");
    fixture.isReachable = false;

    assertThat(fixture.run("import", file.toString(), "--check")).isEqualTo(ExitStatus.FAILED);

    assertThat(fixture.out())
        .startsWith(
            """
            format    csv
            messages  2 (0 edited; the largest has 2 bytes)
            first     2017-07-14T02:40:00.000Z
            last      2017-07-14T02:41:00.000Z
            channels  1
            authors   2
            rejected  1
            assumed   at counts seconds since 1970 (3)
            left out  lines above the header (1)
            """);
    assertThat(fixture.err()).startsWith("line 5: time 2030");
    assertThat(folder).isDirectoryNotContaining("glob:**.weir-import*");

    fixture.run("import", file.toString(), "--check", "-o", "json");
    assertThat(fixture.json().at("/assumed/0/count").asInt()).isEqualTo(3);
    assertThat(fixture.json().at("/top_channels/0/id").asString()).isEqualTo("42");
  }

  @Test
  void options_sayWhatTheFileDoesNot() throws IOException {
    Files.writeString(file, "01/02/2020 10:00;7;Käse;secret\n", StandardCharsets.ISO_8859_1);
    fixture.input = Files.readAllBytes(file);
    String command =
        "import - --format csv --map at=1,author=2,content=3 --channel #ubuntu --omit 4"
            + " --zone Europe/Paris --date-order dmy";

    assertThat(fixture.run((command + " --encoding UTF-8").split(" ", -1)))
        .isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.err()).startsWith("line 1: not UTF-8; name the encoding");
    assertThat(fixture.run((command + " --encoding latin1").split(" ", -1))).isZero();

    Message stored = fixture.node.messages(UBUNTU).getFirst();
    assertThat(stored.body()).isEqualTo(Body.of("Käse"));
    assertThat(stored.id().time()).isEqualTo("2020-02-01T09:00:00Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--format=nope", "--map=nope=a", "--zone=nope", "--encoding=nope"})
  void wrongOption_isNamed(String option) {
    assertThat(fixture.run("import", file.toString(), option)).isEqualTo(ExitStatus.USAGE);
    assertThat(fixture.err()).contains("\"nope\"");
  }

  @Test
  void progressBar_endsBeforeTheResult() throws IOException {
    Files.writeString(file, lines(0, 2_000).replace("\"at\":1400", "\"at\":1"));
    fixture.terminals = Set.of(2);

    assertThat(fixture.run("import", file.toString())).isZero();
    assertThat(fixture.err()).contains("2000/2000").endsWith("seconds since 1970 (2,000)\n");
    assertThat(fixture.err().split("\r\u001b\\[K"))
        .filteredOn(drawn -> drawn.startsWith("messages"))
        .isNotEmpty()
        .allMatch(bar -> bar.length() < 80);
  }

  private static String lines(int from, int count) {
    return IntStream.range(from, from + count)
        .mapToObj(i ->
            "{\"channel\":\"#ubuntu\",\"at\":%d,\"author\":\"ann\",\"content\":\"text %d\"}\n"
                .formatted(1_400_000_000_000L + i, i))
        .collect(Collectors.joining());
  }
}
