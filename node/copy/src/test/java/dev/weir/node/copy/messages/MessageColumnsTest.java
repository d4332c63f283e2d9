package dev.weir.node.copy.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.type.DataTypes;
import dev.weir.messages.WeirException;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.TableShape;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageColumnsTest {

  private static MessageColumns columns(TableShape table, Map<String, String> keys) {
    return new MessageColumns(table, MessageMapping.parse(keys));
  }

  @Test
  void usualNames_needNoMapping() {
    MessageColumns columns = columns(Shapes.usual().build(), Map.of());

    assertThat(columns.obstacles()).isEmpty();
    assertThat(columns.describe())
        .isEqualTo(
            "channel: channel_id, id: message_id, author: author_id, text: content, edited:"
                + " edited_at");
  }

  @Test
  void onlyKeys_areGuessedWithoutAUsualName() {
    TableShape table =
        new Shapes()
            .key("topic", DataTypes.UUID)
            .with("flake", DataTypes.BIGINT, Role.ASCENDING)
            .with("likes", DataTypes.BIGINT)
            .with("said", DataTypes.TEXT)
            .build();

    assertThat(columns(table, Map.of()).obstacles())
        .satisfiesExactly(
            author -> assertThat(author).contains("into.author is not set", "here: likes, said"),
            text -> assertThat(text).contains("into.text is not set", "here: said"));
    MessageColumns mapped =
        columns(table, Map.of("text", "said", "author", "none", "without-author", "0"));
    assertThat(mapped.obstacles()).isEmpty();
    assertThat(mapped.describe())
        .isEqualTo("channel: topic, id: flake, author: none, text: said, edited: none");
  }

  @ParameterizedTest
  @CsvSource({
    "channel, author_id, into.channel cannot be author_id",
    "channel, none, into.channel cannot be none",
    "id, bucket, into.id cannot be bucket",
    "text, edited_at, into.text cannot be edited_at",
    "edited, missing, into.edited cannot be missing",
    "author, none, set into.without-author",
  })
  void aWrongColumn_isAnObstacle(String key, String column, String told) {
    assertThat(columns(Shapes.usual().build(), Map.of(key, column)).obstacles())
        .singleElement()
        .asString()
        .startsWith("chat.messages: ")
        .contains(told);
  }

  @Test
  void aKeyThatMayMergeChannels_needsConfirmation() {
    TableShape table =
        new Shapes()
            .key("tenant", DataTypes.INT)
            .key("channel_id", DataTypes.BIGINT)
            .with("message_id", DataTypes.BIGINT, Role.DESCENDING)
            .with("author_id", DataTypes.BIGINT)
            .with("content", DataTypes.TEXT)
            .build();

    assertThat(columns(table, Map.of()).obstacles())
        .singleElement()
        .asString()
        .contains("differ only in tenant");
    assertThat(columns(table, Map.of("channel", "channel_id")).obstacles()).isEmpty();
  }

  @Test
  void whatWeirCannotHold_isAnObstacle() {
    TableShape table =
        new Shapes()
            .key("channel_id", DataTypes.BIGINT)
            .key("bucket", DataTypes.BLOB)
            .with("message_id", DataTypes.BIGINT, Role.DESCENDING)
            .with("revision", DataTypes.INT, Role.ASCENDING)
            .with("author_id", DataTypes.BIGINT)
            .with("content", DataTypes.TEXT)
            .with("topic", DataTypes.TEXT, Role.STATIC)
            .expiringAfter(60);

    assertThat(columns(table, Map.of()).obstacles())
        .satisfiesExactly(
            text -> assertThat(text).contains("several clustering columns"),
            text -> assertThat(text).contains("bucket has the type blob"),
            text -> assertThat(text).contains("topic is static"),
            text -> assertThat(text).contains("expire after 60 s"));
  }

  @ParameterizedTest
  @CsvSource({"epoch, yesterday", "epoch, 1969-12-31T00:00:00Z", "without-author, skip", "txt, a"})
  void aWrongKeyOrValue_isRefused(String key, String value) {
    assertThatThrownBy(() -> MessageMapping.parse(Map.of(key, value)))
        .isInstanceOf(WeirException.class)
        .hasMessageStartingWith("into." + key);
  }
}
