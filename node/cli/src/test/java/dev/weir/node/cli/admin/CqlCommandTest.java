package dev.weir.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cli.CommandFixture;
import dev.weir.node.cli.FakeRegion;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.proxy.rules.Target;
import dev.weir.node.server.admin.CqlView;
import dev.weir.node.server.admin.CqlView.Caller;
import dev.weir.node.server.admin.CqlView.Partition;
import dev.weir.node.server.admin.RuleSavings;
import dev.weir.node.server.admin.ThrottledView;
import dev.weir.node.server.operations.rules.RuleView;
import dev.weir.node.server.operations.rules.RulesView;
import dev.weir.node.server.operations.telemetry.HotKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Runs {@code weir cql report} against real admin ports. */
class CqlCommandTest {

  private final CommandFixture fixture = new CommandFixture();
  private final FakeRegion region = new FakeRegion("eu-1", "eu-2", "eu-3");

  private RuleSavings byRules = RuleSavings.NONE;

  @BeforeEach
  void start() {
    fixture.environment.put("WEIR_ADMIN", region.admin("eu-1"));
  }

  @AfterEach
  void stop() {
    region.close();
  }

  @Test
  void reads_areSummedByTableKeyAndCaller() {
    counted(
        "eu-1",
        "on",
        3_000,
        2_900,
        1_500,
        partition("chat.users", "42", 700, new Caller("api", 1_500)),
        partition("chat.messages", "42", 800, new Caller("api", 700), new Caller("bot", 600)));
    counted(
        "eu-2",
        "on",
        1_000,
        1_000,
        500,
        partition("chat.messages", "42", 500, new Caller("bot", 700)));

    assertThat(fixture.run("cql", "report")).isZero();
    assertThat(fixture.out())
        .isEqualTo(
            """
            NODE  ENDPOINT   SHARE  UPTIME  READS  SAVED
            eu-1  eu-1:9142  on     1m30s   3,000  1,500 (50.0 %)
            eu-2  eu-2:9142  on     1m30s   1,000  500 (50.0 %)
            eu-3  none

            TABLE          PARTITION  READS  SAVED           CALLERS
            chat.messages  42         2,000  1,300 (65.0 %)  bot (1,300), api (700)
            chat.users     42         1,500  700 (46.6 %)    api (1,500)

            reads           4,000
            coalescable     3,900 (97.5 %)
            saved           2,000 (50.0 %)

            Weir saves 50.0 % of the read queries on this load.
            """);
    assertThat(fixture.err()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "off,     10000,     0,    0, not_measured,      cql.share is off",
    "on,          0,     0,    0, too_few_reads,     Point your driver",
    "on,        999,   999,  900, too_few_reads,     has 999",
    "on,       1000,     0,    0, nothing_shareable, Check cql.tables",
    "on,      10000, 10000,    0, saves_nothing,     Weir saves nothing",
    "measure, 10000, 10000,   99, saves_nothing,     Weir would save almost nothing",
    "on,      10000, 10000,  100, saves_little,      little on this load: 1.0 %",
    "on,      10000, 10000,  999, saves_little,      little on this load: 9.9 %",
    "on,      10000, 10000, 1000, saves,             Weir saves 10.0 %",
    "measure, 10000, 10000, 9000, saves,             Weir would save about 90.0 %",
  })
  void verdict_followsTheCounts(
      String share, long reads, long shareable, long joined, String verdict, String words) {
    counted("eu-1", share, reads, shareable, joined);

    assertThat(fixture.run("cql", "report")).isZero();
    assertThat(fixture.out()).contains(words);
    assertThat(json().get("verdict").asString()).isEqualTo(verdict);
  }

  @Test
  void mixedModes_keepSavedEstimatedAndUnmeasuredApart() {
    counted("eu-1", "on", 1_000, 1_000, 600);
    counted("eu-2", "measure", 1_000, 1_000, 400);
    counted("eu-3", "off", 98_000, 0, 0);

    assertThat(fixture.run("cql", "report")).isZero();
    assertThat(fixture.out())
        .endsWith(
            """
            reads           100,000
            measured        2,000; the others reached nodes with cql.share off
            coalescable     2,000 (100.0 %)
            saved           600 (30.0 %)
            would save      400 (20.0 %), estimated by the nodes that measure

            Weir would save about 50.0 % of the read queries on this load.
            Set cql.share to on at every node to save them.
            """);
    assertThat(json().toString())
        .contains(
            """
            "reads":100000,"measured_reads":2000,"shareable":2000,"joined":1000,\
            "joined_percent":50.0,"queries_spared":600,"would_spare":400\
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "off, 600, 0, beyond its rules",
    "measure, 600, 0, Weir saves 60.0 %",
    "measure, 700, 100, would save about 70.0 %"
  })
  void savingOfARule_isReal_andMaxAgeIsNamed(
      String share, long joined, long estimate, String words) {
    byRules =
        new RuleSavings(
            600, 500, List.of(new RuleSavings.Rule("r1", "max-age", "100ms", "table a.b")));
    counted("eu-1", share, 1_000, 1_000, joined);

    assertThat(fixture.run("cql", "report")).isZero();
    assertThat(fixture.out())
        .contains(
            words,
            "600 (60.0 %)",
            "have saved 600",
            "500 reads got",
            "r1: max-age 100ms for table a.b");
    assertThat(json().toString())
        .contains("\"queries_spared\":600,\"would_spare\":" + estimate, "max-age");
  }

  @Test
  void noEndpoint_isClaimedOnlyIfAllMembersAnswer() {
    assertThat(fixture.run("cql", "report")).isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.out()).startsWith("No node of this region has").contains("Set cql.listen");
    assertThat(json().get("verdict").asString()).isEqualTo("no_endpoint");

    region.stop("eu-2");
    assertThat(json().get("verdict").asString()).isEqualTo("unknown");
  }

  @Test
  void unreachableMember_isMissing_unlessItHasLeft() {
    counted("eu-1", "on", 1_000, 1_000, 600);
    region.stop("eu-2");
    region.stop("eu-3");
    region.change("eu-3", FakeRegion::gone);

    assertThat(fixture.run("cql", "report")).isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.out()).contains("eu-2  unknown", "Weir saves 60.0 %");
    assertThat(fixture.err()).startsWith("the reads of eu-2 are missing: cannot connect");
    assertThat(json().get("missing").toString()).isEqualTo("[\"eu-2\"]");
  }

  /** Members on different machines all advertise the default admin address. */
  @Test
  void sharedAdminAddress_isCountedOnce() {
    counted("eu-1", "on", 1_000, 1_000, 600);
    region.change("eu-2", member -> FakeRegion.at(member, region.admin("eu-1")));

    assertThat(json().get("reads").asLong()).isEqualTo(1_000);
    assertThat(fixture.err()).contains("set admin.listen on eu-2");
  }

  @Test
  void partitions_areLimited() {
    Partition[] partitions =
        IntStream.rangeClosed(1, 30)
            .mapToObj(i -> partition("a.b", "key " + i, 0, new Caller("api", i)))
            .toArray(Partition[]::new);
    counted("eu-1", "on", 1_000, 1_000, 0, partitions);

    assertThat(json().get("partitions")).hasSize(20);
    assertThat(fixture.run("cql", "report", "-n", "1")).isZero();
    assertThat(fixture.out()).contains("key 30").doesNotContain("key 29");
    assertThat(fixture.run("cql", "report", "-n", "0")).isEqualTo(ExitStatus.USAGE);
    assertThat(fixture.run("cql", "report", "-n", "101")).isEqualTo(ExitStatus.USAGE);
  }

  @Test
  void controlCharacters_neverReachTheTerminal() {
    String text = "%s\u001b[2J\u009b\u202e\r\nforged";
    counted("eu-1", "on", 1, 1, 0, partition(text, text, 0, new Caller(text, 1)));

    assertThat(fixture.run("cql", "report")).isZero();
    assertThat(fixture.out()).contains("forged").doesNotContain("\nforged").matches("[ -~\n]*");
    assertThat(json().at("/partitions/0/callers/0/name").asString()).isEqualTo(text);
    assertThat(fixture.out()).matches("[ -~]*\n");
  }

  @Test
  void longKeysAndCallerLists_areCut_exceptInJson() {
    String key = "🌊".repeat(59) + "42";
    Caller[] callers =
        IntStream.rangeClosed(1, 5).mapToObj(i -> new Caller("c" + i, i)).toArray(Caller[]::new);
    counted("eu-1", "on", 15, 15, 0, partition("a.b", key, 0, callers));

    assertThat(fixture.run("cql", "report")).isZero();
    assertThat(fixture.out())
        .contains(
            " " + "🌊".repeat(20) + "…" + "🌊".repeat(37) + "42 ",
            "c5 (5), c4 (4), c3 (3) and 2 more");
    JsonNode partition = json().at("/partitions/0");
    assertThat(partition.get("key").asString()).isEqualTo(key);
    assertThat(partition.get("callers")).hasSize(5);
  }

  @Test
  void holds_areSummed_andOnlyTopListsChannels() {
    counted("eu-1", "on", 5_000, 5_000, 0);
    region.node("eu-1").held =
        List.of(held(true, "7\u001b", 300, 100_000), held(false, "42", 5, 1));
    region.node("eu-2").held = List.of(held(true, "7\u001b", 100, 500_000));

    assertThat(fixture.run("cql", "report")).isZero();
    assertThat(fixture.out())
        .contains(
            "400 writes",
            "bot (400)",
            "on database node 10.0.1.7 shard 3",
            "let 60 other requests pass")
        .doesNotContain("channel 42", "do not need")
        .matches("[ -~\n]*");
    assertThat(json().at("/held/0/mean_wait_micros").asLong()).isEqualTo(200_000);
    fixture.run("status");
    assertThat(fixture.out())
        .contains(
            "CONGESTED: database node 10.0.1.7 shard 3, by the writes of a.b 7", "2 waiting: bot");
    assertThat(fixture.run("top")).isZero();
    assertThat(fixture.out()).contains("a.b 7", "channel 42");
  }

  @Test
  void top_listsTheConsolesPartitions() {
    var hot =
        new HotKey(HotKey.Kind.PARTITION, "shop.items", "(7)", 900, 40, List.of(), 2, List.of());
    region.server("eu-1").addJson("/top/partitions", () -> List.of(hot));

    assertThat(fixture.run("top")).isZero();
    assertThat(fixture.out()).containsPattern("shop.items +\\(7\\) +900 +40 +- +2\n");
  }

  @Test
  void top_marksAThrottledPartitionWithMaxAge_thoughOnlyAnotherNodeListsTheRule() {
    region.node("eu-1").held = List.of(held(true, "(7)", 300, 1), held(true, "(8)", 5, 1));
    var rule =
        new RuleView(
            "r1",
            new Target("a.b", "", "7", ""),
            "max-age",
            "100ms",
            false,
            "",
            Optional.empty(),
            Optional.empty(),
            true,
            "",
            0,
            0,
            0,
            Optional.empty());
    region
        .server("eu-2")
        .addJson("/cql/rules", () -> new RulesView("eu-2", true, true, false, List.of(rule)));

    assertThat(fixture.run("top")).isZero();
    assertThat(fixture.out())
        .containsPattern("\\(7\\).*\n +on .* max-age 100ms\n")
        .containsOnlyOnce("max-age");
  }

  private static ThrottledView held(boolean cql, String key, long held, long waitMicros) {
    var callers = List.of(new ThrottledView.Caller("bot", held));
    return new ThrottledView(
        "eu",
        cql,
        cql ? "a.b" : "",
        key,
        true,
        false,
        0,
        1,
        held,
        0,
        30,
        waitMicros,
        callers,
        Optional.of("10.0.1.7 shard 3"),
        Optional.empty());
  }

  private JsonNode json() {
    fixture.run("cql", "report", "-o", "json");
    return fixture.json();
  }

  private void counted(
      String node, String share, long reads, long shareable, long joined, Partition... partitions) {
    region.node(node).cql =
        new CqlView(
            node,
            Optional.of(node + ":9142"),
            share,
            90,
            reads,
            shareable,
            joined,
            List.of(partitions),
            byRules);
  }

  private static Partition partition(String table, String key, long joined, Caller... callers) {
    List<Caller> all = List.of(callers);
    return new Partition(table, key, all.stream().mapToLong(Caller::reads).sum(), joined, all);
  }
}
