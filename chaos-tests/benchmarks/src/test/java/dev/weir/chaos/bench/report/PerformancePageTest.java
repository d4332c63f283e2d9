package dev.weir.chaos.bench.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Generates the manual's benchmark tables from the saved reports, and compares them. */
class PerformancePageTest {

  private static final Path DOCS = Path.of(System.getProperty("weir.home"), "docs");
  private static final Pattern BLOCK =
      Pattern.compile("(?s)(<!-- generated: (\\w+) -->\n).*?(<!-- end -->)");

  private static PerformanceTables tables() throws IOException {
    return new PerformanceTables(reportsIn("performance"), reportsIn("performance/database-loss"));
  }

  private static List<JsonNode> reportsIn(String folder) throws IOException {
    try (Stream<Path> files = Files.list(DOCS.resolve(folder))) {
      return files
          .filter(file -> file.toString().endsWith(".json"))
          .map(JsonMapper.shared()::readTree)
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"../README.md", "performance.md", "operations/sizing.md", "performance/README.md"})
  void page_matchesTheSavedReports(String name) throws IOException {
    Path file = DOCS.resolve(name);
    PerformanceTables tables = tables();
    String text = Files.readString(file);
    assertThat(text).containsPattern(BLOCK);
    String page =
        BLOCK
            .matcher(text)
            .replaceAll(block ->
                Matcher.quoteReplacement(
                    block.group(1) + tables.block(block.group(2)) + block.group(3)));
    if (System.getProperty("weir.docs.write") != null) {
      Files.writeString(file, page);
    }
    assertThat(file).as("rewrite the page with -Dweir.docs.write").hasContent(page);
  }

  @Test
  void chart_matchesTheSavedReport() throws IOException {
    Path file = DOCS.resolve("pictures/bystander.svg");
    String chart = tables().bystanderChart();
    if (System.getProperty("weir.docs.write") != null) {
      Files.writeString(file, chart);
    }

    assertThat(file)
        .as("redraw the chart with -Dweir.docs.write")
        .usingCharset(UTF_8)
        .hasContent(chart);
  }

  /** Rounds chosen after a look at the results would make a verdict meaningless. */
  @Test
  void savedReports_followTheirScenariosOwnPlan() throws IOException {
    assertThat(reportsIn("performance"))
        .allSatisfy(report ->
            assertThat(report.at("/run/options").toString())
                .as("options of %s", report.path("scenario"))
                .isEqualTo("[]"));
  }

  @Test
  void sizing_followsThePagesFormulas() {
    String storm =
        """
        {"scenario":"storm","sides":[
          {"load":"200 readers","side":"weir, 200 clients","node_cpu_micros":10.0},
          {"load":"8000/s","side":"weir, 200 clients","queries_per_answer":0.25,"carried":true},
          {"load":"9000/s","side":"weir, 200 clients","queries_per_answer":0.1,"carried":false}]}
        """;
    String cold =
        """
        {"scenario":"cold","sides":[
          {"load":"128 callers","side":"weir","node_cpu_micros":50.0,"database_cpu_micros":400.0}]}
        """;
    var tables =
        new PerformanceTables(
            Stream.of(storm, cold).map(JsonMapper.shared()::readTree).toList(), List.of());
    assertThat(tables.block("sizing"))
        .contains("| no overlap | 0 % | 100 | 800 |", "| 8000/s | 75 % | 40 | 200 |")
        .doesNotContain("9000");
  }
}
