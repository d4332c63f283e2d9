package dev.weir.node.copy.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.type.DataTypes;
import com.datastax.oss.driver.api.core.type.codec.registry.CodecRegistry;
import dev.weir.messages.Body;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.topology.ChannelId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowConverterTest {

  private static final Instant NOW = Instant.parse("2026-06-06T12:00:00Z");
  private static final Instant SENT = Instant.parse("2020-01-01T00:00:00Z");
  private static final MessageId ID = MessageId.of(SENT.toEpochMilli(), 1, 2, 3);

  private TableShape table = Shapes.usual().build();
  private Map<String, String> keys = Map.of();
  private final Map<String, Object> row =
      new HashMap<>(
          Map.of(
              "channel_id",
              42L,
              "bucket",
              7,
              "message_id",
              ID.value(),
              "author_id",
              5L,
              "content",
              "hi"));

  private RowConverter converter() {
    MessageMapping mapping = MessageMapping.parse(keys);
    return new RowConverter(
        new MessageColumns(table, mapping),
        mapping,
        new MessageStore.Limits(10, 200, Duration.ofMinutes(1)),
        InstantSource.fixed(NOW));
  }

  private Wanted convert() {
    return converter()
        .convert(column ->
            row.get(column.name()) instanceof ByteBuffer raw
                ? raw
                : CodecRegistry.DEFAULT
                    .codecFor(column.type())
                    .encode(row.get(column.name()), ProtocolVersion.V4));
  }

  /** Also checks that the message leads back to its row. */
  private Message message() {
    var present = (Wanted.Present) convert();
    assertThat(converter().keys().origin(present.key().channel(), present.message()))
        .contains(present.key());
    return present.message();
  }

  private String payload() {
    return new String(message().body().payload().toBytes(), UTF_8);
  }

  private String reason() {
    return ((Wanted.Unfit) convert()).reason();
  }

  @Test
  void fields_leaveThePayload() {
    row.put("edited_at", SENT.plusMillis(1));

    assertThat(message().id()).isEqualTo(ID);
    assertThat(message().author()).isEqualTo(5);
    assertThat(message().content()).isEqualTo("hi");
    assertThat(message().editedAt()).contains(SENT.plusMillis(1));
    assertThat(payload()).isEqualTo("{\"chat.messages\":{\"bucket\":7}}");
  }

  @Test
  void whatAFieldCannotTell_staysInThePayload() {
    keys = Map.of("without-author", "9");
    row.remove("author_id");
    row.remove("content");
    row.put("edited_at", SENT);

    assertThat(message().author()).isEqualTo(9);
    assertThat(message().editedAt()).isEmpty();
    assertThat(payload())
        .isEqualTo(
            "{\"chat.messages\":{\"bucket\":7,\"author_id\":null,\"content\":null,"
                + "\"edited_at\":\"2020-01-01T00:00:00Z\"}}");
  }

  @Test
  void names_becomeTheNumbersThatAnImportGives() {
    table =
        new Shapes()
            .key("day", DataTypes.DATE)
            .key("channel", DataTypes.TEXT)
            .with("message_id", DataTypes.BIGINT, Role.ASCENDING)
            .with("author", DataTypes.TEXT)
            .with("content", DataTypes.TEXT)
            .build();
    row.putAll(Map.of("day", LocalDate.of(2020, 1, 1), "channel", "#a/b", "author", "zoë"));

    assertThat(convert().key().channel()).isEqualTo(ChannelId.ofName("#a/b"));
    assertThat(message().author()).isEqualTo(ChannelId.stableId("zoë"));
    assertThat(payload())
        .isEqualTo(
            "{\"chat.messages\":{\"day\":\"2020-01-01\",\"channel\":\"#a/b\","
                + "\"author\":\"zoë\"}}");
    assertThat(converter().keys().origin(new ChannelId(1), message())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2010-11-04T01:42:54.657Z", "1288834974657"})
  void anIdOfAnotherEpoch_keepsItsTimeAndLowBits(String epoch) {
    keys = Map.of("epoch", epoch);
    long id = (SENT.toEpochMilli() - 1288834974657L) << 22 | (ID.value() & 0x3F_FFFF);
    row.put("message_id", id);

    assertThat(message().id()).isEqualTo(ID);
    assertThat(payload()).contains("\"message_id\":\"" + id + "\"");
  }

  @Test
  void aRowWithoutAuthor_failsUnlessTheMappingDecides() {
    row.remove("author_id");
    assertThat(reason()).contains("into.without-author");

    keys = Map.of("without-author", "deleted");
    assertThat(convert()).isInstanceOf(Wanted.Absent.class);
  }

  @Test
  void aRowThatWeirWouldRefuse_tellsWhy() {
    row.put("content", "ëëëëëë");
    assertThat(reason()).contains("12 bytes", "limits.content-bytes");
    row.put("edited_at", NOW.plusSeconds(61));
    assertThat(reason()).contains("edit time lies in the future");
    row.put("message_id", MessageId.floor(NOW.plusSeconds(61).toEpochMilli()).value());
    assertThat(reason()).contains("dates from the future");
    row.put("message_id", Long.MIN_VALUE);
    assertThat(reason()).contains("1970 to 2084");
    keys = Map.of("epoch", "2020-01-01T00:00:00Z");
    row.put("message_id", Long.MAX_VALUE);
    assertThat(reason()).contains("1970 to 2084");
  }

  @ParameterizedTest
  @ValueSource(strings = {"content", "embed"})
  void textThatDecodingWouldChange_isRefused(String column) {
    table = Shapes.usual().with("embed", DataTypes.TEXT).build();
    row.put(column, "\uFFFD");
    assertThat(convert()).isInstanceOf(Wanted.Present.class);

    row.put(column, ByteBuffer.wrap(new byte[] {(byte) 0xC0, (byte) 0x80}));
    assertThat(reason()).contains("not UTF-8");
  }

  @Test
  void aLargePayload_tellsTheLimit() {
    table = Shapes.usual().with("embed", DataTypes.TEXT).build();
    row.put("embed", "x".repeat(200));

    assertThat(reason()).contains("limits.payload-bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\u0001\u0002",
        "[]",
        "{\"chat.other\":{\"bucket\":7}}",
        "{\"chat.messages\":7}",
        "{\"chat.messages\":{}}",
        "{\"chat.messages\":{\"bucket\":\"x\"}}",
        "{\"chat.messages\":{\"bucket\":null}}",
      })
  void anotherWritersMessage_hasNoOrigin(String payload) {
    var message = Message.created(ID, 5, new Body("hi", Payload.of(payload.getBytes(UTF_8))));

    assertThat(converter().keys().origin(new ChannelId(42), message)).isEmpty();
  }
}
