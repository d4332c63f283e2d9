package dev.weir.node.cli.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Degraded;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.node.chat.export.ExportFile;
import dev.weir.node.cli.CommandFixture;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExportCommandTest {

  private static final int MESSAGES = 2_400;

  private final CommandFixture fixture = new CommandFixture();
  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void nameFile() {
    file = folder.resolve("chat.ndjson.gz");
  }

  @Test
  void line_hasEveryStoredValue() {
    fixture.run("append", "#ubuntu", "old", "--author", "al", "--id", "-1");
    fixture.run("edit", "#ubuntu", "-1", "é\n" + (char) 0x9b);
    fixture.store(42, MessageId.MIN, "");

    assertThat(fixture.run("export", "#ubuntu", "42", "42", "-")).isZero();

    assertThat(fixture.out())
        .isEqualTo(
            """
            {"channel":"7100385569442913166","channel_name":"#ubuntu","id":"-1",\
            "at":"2014-12-31T23:59:59.999Z","author_id":"%d","edited_at":"2020-06-01T12:00:00.001Z",\
            "content":"é\\n\\u009b","payload_base64":"eyJhdXRob3IiOiJhbCJ9"}
            {"channel":"42","id":"%s","at":"1970-01-01T00:00:00.000Z","author_id":"7","content":""}
            """
                .formatted(ChannelId.stableId("al"), MessageId.MIN));
  }

  @Test
  void roundTrip_givesTheSameBytes() throws IOException {
    new RoundTrip().check(fixture, folder);
  }

  @Test
  void all_passesFullPagesOfChannelsAndMessages() throws IOException {
    for (int i = 0; i < 1_100; i++) {
      fixture.store(i, new MessageId(1), "wide");
      fixture.store(-1, new MessageId(i), "deep");
    }
    fixture.terminals = Set.of(2);

    assertThat(export("--all -o json")).isZero();

    assertThat(Set.copyOf(lines())).hasSize(2_200);
    assertThat(fixture.json().get("messages").asLong()).isEqualTo(2_200);
    assertThat(fixture.json().get("channels").asLong()).isEqualTo(1_101);
    assertThat(fixture.err())
        .containsPattern("\\[Kexport 100% .█+. 2,200 messages \\([0-9:]+\\) \n$");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--all", "0 1 2"})
  void resumedAfterATornWrite_givesTheSameBytes(String channels) throws IOException {
    interruptedExport(channels);
    Files.write(Path.of(file + ".partial"), new byte[100_000], StandardOpenOption.APPEND);
    fixture.node.forgetAsked();

    assertThat(export(channels + " -o json")).isZero();

    assertThat(fixture.json().get("resumed_after").asInt()).isBetween(801, MESSAGES - 1);
    assertThat(fixture.json().get("channels").asInt()).isEqualTo(3);
    assertThat(fixture.node.asked(History.class)).noneMatch(read -> read.channel().value() == 0);
    assertThat(lines()).hasSize(MESSAGES);
    assertThat(folder.toFile().list()).containsExactly("chat.ndjson.gz");
    byte[] resumed = Files.readAllBytes(file);
    assertThat(export(channels + " --force")).isZero();
    assertThat(file).hasBinaryContent(resumed);
  }

  @Test
  void checkpointThatDoesNotFit_isRefused() throws IOException {
    interruptedExport("--all");
    refused("1", "other channels");
    Files.writeString(Path.of(file + ".partial"), "cut");
    refused("--all", "records more than");
    Files.writeString(Path.of(file + ".weir-export"), "{}");
    refused("--all", "is damaged; --restart");

    assertThat(export("1 --restart")).isZero();
    assertThat(lines()).hasSize(MESSAGES / 3);
  }

  @Test
  void usageErrors_destroyNothing() throws IOException {
    Files.writeString(file, "precious");
    refused("--all", "exists; --force");
    refused("42 --all", "either channels or --all");
    refused("42.0", "almost a number");
    assertThat(file).hasContent("precious");
    assertThat(fixture.run("export", "42", "43")).isEqualTo(ExitStatus.USAGE);
    file = folder;
    refused("--all --force", "is a directory");
    file = folder.resolve("missing/chat.gz");
    assertThat(export("--all")).isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.err()).contains("no such file or directory");
  }

  @Test
  void secondExportToOneFile_isRefused() throws IOException {
    try (var _ = ExportFile.open(file, "first", CommandFixture.NOW)) {
      assertThat(export("--all --restart")).isEqualTo(ExitStatus.FAILED);
      assertThat(fixture.err()).contains("another export is writing it");
    }
  }

  @Test
  void misspeltChannel_isAFailure() throws IOException {
    fixture.run("append", "general", "hi");
    assertThat(export("genral")).isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.err()).contains("did you mean general?");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void force_replacesOnlyByAWholeExport_andKeepsPermissions() throws IOException {
    var secret = PosixFilePermissions.fromString("rw-------");
    Files.setPosixFilePermissions(Files.writeString(file, "precious"), secret);
    assertThat(export("--all --force")).isEqualTo(ExitStatus.FAILED);
    fixture.run("append", "1", "hi");
    assertThat(export("1 2 --force")).isEqualTo(ExitStatus.FAILED);
    assertThat(file).hasContent("precious");

    Files.writeString(Path.of(file + ".weir-export"), "left by a crash after the rename");
    assertThat(export("1 --force")).isZero();
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(secret);
  }

  @Test
  void yesterdaysExport_continuesOnlyIfAsked() throws IOException {
    interruptedExport("--all");
    Path checkpoint = Path.of(file + ".weir-export");
    Files.writeString(checkpoint, Files.readString(checkpoint).replace("2020-06-01", "2020-05-31"));
    refused("--all", "began at 2020-05-31T12:00:00.000Z: give --resume or --restart");
    assertThat(export("--all --resume")).isZero();
  }

  @Test
  void busyNode_isExported() throws IOException {
    fixture.store(1, new MessageId(1), "hi");
    AtomicInteger reads = new AtomicInteger();
    fixture.node.failWhen(request ->
        switch (request) {
          case History _ when reads.incrementAndGet() == 1 ->
              Optional.of(new WeirException(ErrorCode.OVERLOADED, "busy"));
          default -> Optional.empty();
        });
    assertThat(export("1")).isZero();
    assertThat(lines()).hasSize(1);
  }

  @Test
  void degradedAnswer_leavesNoFile() {
    Degraded degraded = new Degraded(Degraded.Reason.OTHER_REGION, 1, 1);
    fixture.node.giveReceipts(
        new Receipt(Optional.empty(), Optional.of(degraded), Optional.empty()));
    assertThat(export("--all")).isEqualTo(ExitStatus.UNAVAILABLE);
    assertThat(folder).isEmptyDirectory();
  }

  /** Ctrl-C in the last of three channels, after the first checkpoint. */
  private void interruptedExport(String channels) {
    for (int i = 0; i < MESSAGES; i++) {
      fixture.store(i % 3, new MessageId(i), "x".repeat(800));
    }
    fixture.node.limitPages(100);
    fixture.node.failWhen(request -> {
      if (request instanceof History(ChannelId channel, Slice.After(MessageId id, _), _)
          && channel.value() == 2
          && id.value() > 0) {
        fixture.signals.stop(Duration.ZERO);
      }
      return Optional.empty();
    });
    assertThat(export(channels)).isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.err()).contains("the same command continues");
    assertThat(file).doesNotExist();
    fixture.node.failWhen(_ -> Optional.empty());
  }

  private void refused(String arguments, String why) {
    assertThat(export(arguments)).isEqualTo(ExitStatus.USAGE);
    assertThat(fixture.err()).contains(why);
  }

  private int export(String arguments) {
    return fixture.run(
        Stream.concat(Arrays.stream(("export " + arguments).split(" ")), Stream.of(file.toString()))
            .toArray(String[]::new));
  }

  private List<String> lines() throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }
}
