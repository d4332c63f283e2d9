package dev.weir.node.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.CopyMetrics;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import dev.weir.node.foundation.metrics.StripedHistogram;
import dev.weir.node.proxy.statistics.CallMetrics;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.operations.monitoring.Alert;
import dev.weir.node.server.operations.monitoring.Alerts;
import dev.weir.node.server.wiring.ExportedMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks the reference pages against the declarations of config keys and metrics. A changed default
 * or bound therefore shows up as a change of the page.
 */
class ReferencePagesTest {

  private static final String MARKER =
      "<!-- Generated below this line."
          + " To update, run ReferencePagesTest with -Dweir.docs.write. -->\n";

  @Test
  void configurationPage_matchesTheKeys() throws IOException {
    StringBuilder tables = new StringBuilder();
    for (ConfigSection section : NodeConfig.SECTIONS) {
      tables.append(heading(section.title(), "Key", "Default", "Allowed", "Description"));
      for (ConfigKey<?> key : section.keys()) {
        String allowed =
            key.allowedWithUnit()
                .replace(", with ms, s, m, h or d", "")
                .replace(", or nothing", "");
        tables.append(row(code(key.name()), code(key.defaultText()), allowed, key.help()));
      }
    }
    check("configuration.md", tables.toString());
  }

  @Test
  void metricsPage_matchesTheMetrics() throws IOException {
    StringBuilder tables = new StringBuilder();
    List<MetricGroup> groups = new ArrayList<>(ExportedMetrics.GROUPS);
    groups.add(groups.indexOf(CallMetrics.METRICS) + 1, CopyMetrics.METRICS);
    for (MetricGroup group : groups) {
      tables.append(heading(group.title(), "Metric", "Type", "Labels", "Description"));
      for (Metric metric : group.metrics()) {
        MatchResult exported = export(metric);
        assertThat(metric.exportedName()).isEqualTo(exported.group(1));
        String labels =
            metric.labels().stream().map(ReferencePagesTest::label).collect(joining("<br>"));
        tables.append(row(code(exported.group(1)), exported.group(2), labels, metric.help()));
      }
    }
    check("metrics.md", tables.toString());
  }

  @Test
  void monitoringPage_matchesTheAlerts() throws IOException {
    StringBuilder table =
        new StringBuilder(heading("Alerts", "Alert and runbook", "Kind", "Condition", "For"));
    for (Alert alert : Alerts.ALL) {
      table.append(
          row(
              "[`%s`](runbooks.md#%s)".formatted(alert.name(), alert.response().section()),
              Metric.labelValue(alert.severity()),
              alert.condition(),
              alert.lasting().toMinutes() + " min"));
    }
    check("monitoring.md", table.toString());
  }

  /** Returns the name and type in a real scrape, because Prometheus adds suffixes. */
  private static MatchResult export(Metric metric) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    String[] values = metric.labels().stream().map(Metric.Label::name).toArray(String[]::new);
    if (metric.type() == Metric.Type.HISTOGRAM) {
      new StripedHistogram(metric, registry).series(values);
    } else {
      metric.observe(registry, () -> 1, values);
    }
    return Pattern.compile("# TYPE (\\S+) (\\S+)")
        .matcher(registry.scrape())
        .results()
        .findFirst()
        .orElseThrow();
  }

  private static String label(Metric.Label label) {
    return code(label.name())
        + (label.values().isEmpty() ? "" : ": " + String.join(", ", label.values()));
  }

  private static String heading(String title, String... columns) {
    return "\n## " + title + "\n\n" + row(columns) + "|---".repeat(columns.length) + "|\n";
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String code(String text) {
    return text.isEmpty() ? "" : "`" + text + "`";
  }

  private static void check(String name, String tables) throws IOException {
    Path page = Path.of(System.getProperty("weir.home"), "docs", "operations", name);
    String text = Files.readString(page);
    assertThat(text).contains(MARKER);
    String expected = text.substring(0, text.indexOf(MARKER)) + MARKER + tables;
    if (System.getProperty("weir.docs.write") != null) {
      Files.writeString(page, expected);
    }
    assertThat(page).as("rewrite the page with -Dweir.docs.write").hasContent(expected);
  }
}
