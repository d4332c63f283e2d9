package dev.weir.node.proxy.statements;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FingerprintTest {

  private static Fingerprint fingerprint(String text) {
    return Statement.of(text, "ks").fingerprint();
  }

  @Test
  void tableWithCapitals_isShownWithQuotes_andKeepsTheIdOfStoredRules() {
    Fingerprint update = fingerprint("UPDATE \"Odd\" SET \"V\" = 1");
    Fingerprint batch = Fingerprint.ofBatch(List.of(update));

    assertThat(update.shown()).isEqualTo("UPDATE ks.\"Odd\" SET \"V\" = ?");
    assertThat(update.id()).isEqualTo(Fingerprint.idOf("UPDATE ks.Odd SET \"V\" = ?"));
    assertThat(Fingerprint.idsInBatch(batch.shown()))
        .containsExactly(Fingerprint.format(update.id()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "?",
        ":name",
        ":\"Name\"",
        "1",
        "-1",
        "1.5e-3",
        "1.E+3",
        "1.",
        "0xCAFE",
        "'it''s'",
        "$$ a ' b $$",
        "''",
        "TRUE",
        "null",
        "-Infinity",
        "NaN",
        "deadbeef-cafe-babe-face-abcdefabcdef",
        "12345678-cafe-1234-face-123456789012",
        "1h30m",
        "-5µs",
        "P1Y2M3DT4H5M6S",
        "PT5S",
        "P4W",
        "P0001-02-03T04:05:06",
        "[1, 2]",
        "{'a': {b: [true]}}",
        "1 /* 'secret' */",
        "1 -- secret\n"
      })
  void everyValue_becomesAQuestionMark(String value) {
    assertThat(
            fingerprint("select V from T where k=%s and c>=%1$s limit 5;".formatted(value)).text())
        .isEqualTo("SELECT v FROM ks.t WHERE k = ? AND c >= ? LIMIT ?");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT count(*), p99, e1 AS "<b>" FROM a."T" WHERE k IN (1,2,3) | SELECT count(*), p99, e1 AS "<b>" FROM a.T WHERE k IN ?
          insert into t(k,v) values(1,now()) using ttl 5 | INSERT INTO ks.t (k, v) VALUES (?, now()) USING ttl ?
          INSERT INTO t JSON '{"k": 1}' | INSERT INTO ks.t JSON ?
          UPDATE t SET n=n-1, m['a']=2, l+=[1] WHERE k=1 IF v!=3 | UPDATE ks.t SET n = n - ?, m[?] = ?, l += ? WHERE k = ? IF v != ?
          BEGIN BATCH DELETE FROM u WHERE k=1; DELETE FROM t WHERE k=2 DELETE FROM u WHERE k=3 APPLY BATCH | BATCH DELETE FROM ks.t WHERE k = ?; DELETE FROM ks.u WHERE k = ?
          """)
  void namesAndOperators_stay(String text, String expected) {
    assertThat(fingerprint(text).text()).isEqualTo(expected);
  }

  @Test
  void id_neverChanges_becauseStoredRulesNameIt() {
    assertThat(Fingerprint.format(fingerprint("SELECT v FROM t WHERE k = 1").id()))
        .isEqualTo("be83325219d7");
  }

  @Test
  void longStatements_keepTheirTable_andDifferBeyondTheShownText() {
    String start = "SELECT " + "column, ".repeat(10_000);

    assertThat(fingerprint(start + "a FROM t").tables()).containsExactly("ks.t");
    assertThat(fingerprint(start + "a FROM t").text()).hasSize(Fingerprint.MAX_TEXT);
    assertThat(fingerprint(start + "a FROM t").id())
        .isNotEqualTo(fingerprint(start + "b FROM t").id());
  }

  @Test
  void batchBeyondTheTokenLimit_keepsItsId() {
    String delete = "DELETE FROM t WHERE k = deadbeef-cafe-babe-face-abcdefabcdef;";
    Fingerprint cut = fingerprint("BEGIN BATCH " + delete.repeat(5_000) + "APPLY BATCH");

    assertThat(cut.id()).isEqualTo(Fingerprint.ofBatch(List.of(fingerprint(delete))).id());
    assertThat(cut.complete()).isFalse();
  }

  @Test
  void statementOnRoles_hasNoFingerprint() {
    assertThat(fingerprint("CREATE ROLE secret WITH PASSWORD = 'secret'"))
        .isEqualTo(Fingerprint.NONE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SELECT v FROM t WHERE k = "ann@example.org" | SELECT v FROM ks.t WHERE k =…
          SELECT v FROM t WHERE k >= hunter2 | SELECT v FROM ks.t WHERE k >=…
          SELECT v FROM t WHERE m CONTAINS KEY hunter2 | SELECT v FROM ks.t WHERE m CONTAINS key…
          SELECT v FROM t WHERE token(k) > token(hunter2) | SELECT v FROM ks.t WHERE token(k) > token(…
          INSERT INTO t (k, v) VALUES (now(), "hunter2") | INSERT INTO ks.t (k, v) VALUES (now(),…
          UPDATE t SET s = s + "hunter2" | UPDATE ks.t SET s = s +…
          UPDATE t SET n = n + 1, b = true WHERE k = now() | UPDATE ks.t SET n = n + ?, b = ? WHERE k = now()
          SELECT v FROM t WHERE (a, b) > (1, -2) AND c = :c | SELECT v FROM ks.t WHERE (a, b) > (?, ?) AND c = ?
          SELECT v FROM t WHERE k = deadbeef-feed-4ace-babe-facadedecade | SELECT v FROM ks.t WHERE k = ?
          """)
  void excerpt_endsBeforeANameWhereAValueBelongs(String text, String shown) {
    assertThat(Fingerprint.excerpt(text, "ks", true)).isEqualTo(shown);
  }
}
