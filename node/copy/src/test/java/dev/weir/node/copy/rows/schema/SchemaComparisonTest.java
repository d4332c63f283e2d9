package dev.weir.node.copy.rows.schema;

import static com.datastax.oss.driver.api.core.type.DataTypes.BIGINT;
import static com.datastax.oss.driver.api.core.type.DataTypes.INT;
import static com.datastax.oss.driver.api.core.type.DataTypes.TEXT;
import static com.datastax.oss.driver.api.core.type.DataTypes.frozenSetOf;
import static com.datastax.oss.driver.api.core.type.DataTypes.listOf;
import static com.datastax.oss.driver.api.core.type.DataTypes.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.internal.core.type.UserDefinedTypeBuilder;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.TableRules.Ttl;
import dev.weir.node.copy.rows.schema.Column.Role;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SchemaComparisonTest {

  @Test
  void equalTables_haveNoObstacle() {
    var comparison = compare(with(place("a", INT)), with(place("b", INT)));

    assertThat(comparison.obstacles()).isEmpty();
    assertThat(comparison.losses())
        .satisfiesExactly(
            loss -> assertThat(loss).contains("tombstones are not copied"),
            loss -> assertThat(loss).contains("gets no TTL (row-ttl)"));
  }

  @Test
  void everyDifference_isAnObstacle() {
    TableShape source =
        keyed(Role.DESCENDING)
            .with("gone", INT, Role.REGULAR)
            .with("name", TEXT, Role.STATIC)
            .with("place", place("a", INT), Role.REGULAR)
            .with("tags", setOf(TEXT), Role.REGULAR)
            .build();
    List<Column> columns =
        keyed(Role.ASCENDING)
            .with("added", INT, Role.REGULAR)
            .with("name", TEXT, Role.REGULAR)
            .with("place", place("a", BIGINT), Role.REGULAR)
            .with("tags", frozenSetOf(TEXT), Role.REGULAR)
            .build()
            .columns();

    assertThat(
            compare(source, new TableShape("chat", "messages", columns, 60, List.of("it is odd")))
                .obstacles())
        .map(text -> text.substring("chat.messages: ".length()))
        .containsExactly(
            "in the target, it is odd",
            "the primary key is ((channel), id DESC) in the source, but ((channel), id) in the"
                + " target",
            "the target lacks the column gone int",
            "the column name is text static in the source, but text in the target",
            "the column place is place(x int) in the source, but place(x bigint) in the target",
            "the column tags is set<text> in the source, but frozen<set<text>> in the target",
            "only the target has the column added",
            "default_time_to_live is 0 in the source, but 60 in the target");
  }

  @Test
  void timesThatASideDoesNotTell_areLosses() {
    TableShape timed = with(listOf(TEXT));

    assertThat(compare(timed.withoutElementTimes(), timed).losses())
        .hasSize(3)
        .first()
        .asString()
        .startsWith("chat.messages: the source does not tell the write times and TTLs of value;");
    assertThat(compare(timed, timed.withoutElementTimes()).losses().subList(0, 2))
        .satisfiesExactly(
            loss -> assertThat(loss).contains("only the values are compared"),
            loss -> assertThat(loss).contains("get the time of the copy"));
  }

  @Test
  void elementsWithoutTimes_areAnObstacle_untilARuleIsSet() {
    TableShape timed = with(listOf(TEXT));
    var noRules = new TableRules(Optional.empty(), Optional.empty(), false);

    assertThat(SchemaComparison.of(timed.withoutElementTimes(), timed, noRules).obstacles())
        .singleElement()
        .asString()
        .contains("TTLs of value; set element-ttl");
    assertThat(SchemaComparison.of(timed, timed.withoutElementTimes(), noRules).obstacles())
        .isEmpty();
    assertThat(compare(timed.withoutElementTimes(), timed).obstacles()).isEmpty();
  }

  private static TableShape with(DataType type) {
    return keyed(Role.ASCENDING).with("value", type, Role.REGULAR).build();
  }

  private static Shapes keyed(Role order) {
    return new Shapes().with("channel", BIGINT, Role.PARTITION_KEY).with("id", BIGINT, order);
  }

  private static DataType place(String keyspace, DataType field) {
    return new UserDefinedTypeBuilder(keyspace, "place").withField("x", field).build();
  }

  private static SchemaComparison compare(TableShape source, TableShape target) {
    return SchemaComparison.of(
        source, target, new TableRules(Optional.of(Ttl.NONE), Optional.of(Ttl.NONE), false));
  }
}
