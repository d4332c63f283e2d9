package dev.weir.chaos.cql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.cql.CorpusRunner.Transcript;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Runs {@code corpus.cql} directly and through a testbed's endpoints, and compares the answers. */
final class Corpus {

  /**
   * A driver and a protocol version.
   *
   * @param name part of the name that the driver reports
   * @param configured 0 lets the driver negotiate
   */
  record Run(CorpusDriver driver, String name, int configured, int negotiated) {}

  static final List<Run> RUNS =
      List.of(
          new Run(CorpusDriver.APACHE_JAVA, "org.apache.cassandra", 0, 4),
          new Run(CorpusDriver.SCYLLA_JAVA, "com.scylladb", 0, 4),
          new Run(CorpusDriver.NODE_JS, "Node.js", 0, 4),
          new Run(CorpusDriver.PYTHON, "Python", 0, 4),
          new Run(CorpusDriver.PYTHON, "Python", 3, 3),
          new Run(CorpusDriver.GO, "gocql", 0, 4));

  private static final String REQUESTS = "weir_cql_requests_total";

  /**
   * The user's database may word its errors differently, or lack a feature. If it contradicts more
   * than this share of the steps, equal answers prove too little.
   */
  private static final double MOST_CONTRADICTED = 0.25;

  private final Testbed testbed;
  private final String keyspace;
  private final Path file;
  private final List<CorpusStep> steps;

  Corpus(Testbed testbed, Path directory) throws IOException {
    this.testbed = testbed;
    DatabaseSession database = testbed.database();
    keyspace = database.newKeyspaceName();
    // A run begins by dropping its keyspace, which a user may do only with one that it has created.
    String replication = database.createKeyspace(keyspace);
    List<String> statements = CorpusStep.statements();
    assertThat(statements).hasSizeGreaterThanOrEqualTo(300);
    steps =
        statements.stream()
            .map(cql ->
                cql.replace("corpus", keyspace)
                    .replace("CORPUS", keyspace.toUpperCase(Locale.ROOT))
                    .replace("REPLICATION", replication))
            .flatMap(CorpusStep::parse)
            .filter(step -> !step.vectors() || database.release().getMajor() >= 5)
            .filter(step -> !step.destructive() || testbed.isEmbedded())
            .toList();
    file = directory.resolve("steps.json");
    CorpusStep.JSON.writeValue(file, steps);
  }

  void assertEqualAnswers(Run run) throws IOException, InterruptedException {
    DatabaseSession database = testbed.database();
    Transcript direct =
        run.driver().run(file, database, database.target().address(), run.configured());
    database.createKeyspace(keyspace);
    double requests = testbed.metric(REQUESTS);
    Transcript proxied =
        run.driver().run(file, database, testbed.endpoints().getFirst(), run.configured());

    compare(direct, proxied);
    assertThat(proxied.driver()).contains(run.name());
    assertThat(proxied.version()).isEqualTo(run.negotiated());
    List<String> endpoints = testbed.endpoints().stream().map(NodeAddress::toString).toList();
    assertThat(direct.coordinators()).isNotEmpty().doesNotContainAnyElementsOf(endpoints);
    assertThat(proxied.coordinators()).containsExactlyInAnyOrderElementsOf(endpoints);
    assertThat(testbed.metric(REQUESTS) - requests).isGreaterThan(steps.size());
  }

  private void compare(Transcript direct, Transcript proxied) {
    List<String> contradictions = new ArrayList<>();
    List<String> differences = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      CorpusStep step = steps.get(i);
      // Directly on v4, Java drivers decode by outdated columns. The simple statement is right.
      Set<String> expected = direct.answers().get(step.altered() && step.prepare() ? i - 1 : i);
      Set<String> actual = proxied.answers().get(i);
      if (!expected.stream().allMatch(step::expects)) {
        contradictions.add(
            "%s%n  the database contradicts the corpus: %s".formatted(step, expected));
      }
      if (!actual.equals(expected)) {
        differences.add("%s%n  database: %s%n  endpoint: %s".formatted(step, expected, actual));
      }
    }
    System.out.printf(
        "%s on release %s: %d steps, %d differences%n",
        proxied.driver(), testbed.database().release(), steps.size(), differences.size());
    contradictions.forEach(System.out::println);
    assertThat(differences).isEmpty();
    assertThat(contradictions)
        .hasSizeLessThanOrEqualTo(
            testbed.isEmbedded() ? 0 : (int) (steps.size() * MOST_CONTRADICTED));
  }
}
