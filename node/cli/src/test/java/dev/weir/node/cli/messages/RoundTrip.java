package dev.weir.node.cli.messages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Edit;
import dev.weir.messages.MessageId;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Payload;
import dev.weir.messages.Request;
import dev.weir.node.cli.CommandFixture;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Exports messages with edge-case values, imports them into an empty node, and exports them again.
 */
final class RoundTrip {

  private static final List<ChannelId> CHANNELS =
      List.of(new ChannelId(Long.MIN_VALUE), new ChannelId(42), ChannelId.ofName("#général"));
  private static final int[] CODE_POINTS = {
    0, '\n', '\r', ' ', '"', '\\', 'e', 0x301, 0x7f, 0x85, 0x2028, 0x202e, 0xfeff, 0xfffd, 0xffff,
    0x1f44b, 0x10ffff
  };
  private static final long[] AUTHORS = {
    0, -1, 190320984123768832L, Long.MIN_VALUE, Long.MAX_VALUE
  };

  private final CommandFixture origin = new CommandFixture();
  private final Random random = new Random(1);

  RoundTrip() {
    for (ChannelId channel : CHANNELS) {
      for (long id : new long[] {MessageId.MIN.value(), -1325837781564916736L, -1, 0, 1L << 60}) {
        store(channel, new MessageId(id));
      }
    }
    // More than a page, and more ids than one worker can generate in a millisecond.
    for (int i = 1; i <= 1_100; i++) {
      store(CHANNELS.get(1), new MessageId(i));
    }
    ask(
        new NameChannels(
            Map.of(CHANNELS.get(1), " e" + (char) 0x301, CHANNELS.get(2), "#général")));
  }

  /** Runs it against the empty node of {@code target}. */
  void check(CommandFixture target, Path folder) throws IOException {
    Path first = export(origin, folder.resolve("first.ndjson.gz"));
    assertThat(target.run("import", first.toString(), "--timeout", "30s"))
        .as(target.err())
        .isZero();
    Path second = export(target, folder.resolve("second.ndjson.gz"));

    for (ChannelId channel : CHANNELS) {
      assertThat(history(target, channel)).containsExactlyElementsOf(history(origin, channel));
    }
    assertThat(second).hasBinaryContent(Files.readAllBytes(first));
  }

  private static List<String> history(CommandFixture weir, ChannelId channel) {
    assertThat(weir.run("history", channel.toString(), "--all", "-o", "json")).isZero();
    return weir.out().lines().toList();
  }

  private static Path export(CommandFixture weir, Path file) {
    int status =
        weir.run("export", "" + Long.MIN_VALUE, "42", "#général", file.toString(), "-o", "json");
    assertThat(status).as(weir.err()).isZero();
    assertThat(weir.json().get("messages").asInt()).isEqualTo(1_115);
    return file;
  }

  private void store(ChannelId channel, MessageId id) {
    ask(new Append(channel, id, AUTHORS[random.nextInt(AUTHORS.length)], body()));
    if (id.value() < 0 || random.nextInt(20) == 0) {
      ask(new Edit(channel, id, body(), id.unixMicros() + (1L << random.nextInt(30))));
    }
  }

  private Body body() {
    StringBuilder text = new StringBuilder();
    random
        .ints(random.nextInt(8), 0, CODE_POINTS.length)
        .forEach(i -> text.appendCodePoint(CODE_POINTS[i]));
    byte[] payload = new byte[random.nextInt(6)];
    random.nextBytes(payload);
    return new Body(text.toString(), Payload.of(payload));
  }

  private void ask(Request<?> request) {
    request.ask(origin.node, Call.by(new Deadline(Long.MAX_VALUE))).toCompletableFuture().join();
  }
}
