package dev.weir.chaos.bench.report;

import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * The results of a scenario.
 *
 * @param withheld ids of the ratios without a figure, because a contender did not sustain the load
 * @param warnings conditions that may have distorted the results
 * @param details further JSON fields, which the tables leave out
 */
public record BenchReport(
    String scenario,
    List<MeasuredRatio> ratios,
    List<String> withheld,
    List<ResultTable> figures,
    List<String> warnings,
    Map<String, Object> details) {

  public BenchReport {
    ratios = List.copyOf(ratios);
    withheld = List.copyOf(withheld);
    figures = List.copyOf(figures);
    warnings = List.copyOf(warnings);
    details = Collections.unmodifiableMap(new TreeMap<>(details));
  }

  public BenchReport(
      String scenario,
      List<MeasuredRatio> ratios,
      List<ResultTable> figures,
      List<String> warnings) {
    this(scenario, ratios, List.of(), figures, warnings, Map.of());
  }

  /** Joins the reports of one scenario's cases. */
  public static BenchReport joined(List<BenchReport> parts) {
    Map<String, Object> details = new TreeMap<>();
    parts.forEach(part -> details.putAll(part.details));
    return new BenchReport(
        parts.getFirst().scenario,
        parts.stream().flatMap(part -> part.ratios.stream()).toList(),
        parts.stream().flatMap(part -> part.withheld.stream()).toList(),
        parts.stream().flatMap(part -> part.figures.stream()).toList(),
        parts.stream().flatMap(part -> part.warnings.stream()).toList(),
        details);
  }

  public BenchReport withDetails(Map<String, Object> fields) {
    return new BenchReport(scenario, ratios, withheld, figures, warnings, fields);
  }

  /** Returns 1 if a median misses its target, or a ratio has no figure. */
  public int exitStatus() {
    return withheld.isEmpty() && ratios.stream().allMatch(MeasuredRatio::isOnTarget)
        ? ExitStatus.OK
        : ExitStatus.FAILED;
  }

  /** Prints tables, or one object with {@code -o json}. */
  public void print(Output output, RunOrigin origin) {
    warnings.forEach(warning -> output.note("warning: " + warning));
    if (output.isJson()) {
      output.json(json(origin));
      return;
    }
    for (ResultTable each : figures) {
      if (!each.rows().isEmpty()) {
        each.print(output);
        output.line("");
      }
    }
    if (!ratios.isEmpty()) {
      table().print(output);
    }
    withheld.forEach(id -> output.line(id + " has no figure: a side did not carry the load"));
  }

  /** Writes the object of {@code -o json} to {@code SCENARIO.json} in an existing directory. */
  public void save(Path directory, RunOrigin origin) throws IOException {
    String text =
        JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(json(origin));
    Files.writeString(directory.resolve(scenario + ".json"), text + "\n");
  }

  Map<String, Object> json(RunOrigin origin) {
    Map<String, Object> byId = new LinkedHashMap<>();
    ratios.forEach(ratio -> byId.put(ratio.id(), ratio.json()));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("scenario", scenario);
    json.put("run", origin.json());
    json.put("ratios", byId);
    json.put("withheld", withheld);
    figures.forEach(each -> json.put(each.name(), each.json()));
    json.putAll(details);
    json.put("warnings", warnings);
    return json;
  }

  private TextTable table() {
    TextTable table =
        TextTable.of("RATIO", "OF", "MEDIAN", "90 % INTERVAL", "MIN", "MAX", "TARGET", "MET");
    for (MeasuredRatio ratio : ratios) {
      table.row(
          ratio.id(),
          ratio.meaning(),
          ResultTable.text(ratio.median()),
          ratio
              .interval()
              .map(range -> ResultTable.text(range.low()) + " to " + ResultTable.text(range.high()))
              .orElse("needs %d rounds".formatted(Interval.MIN_ROUNDS)),
          ResultTable.text(ratio.min()),
          ResultTable.text(ratio.max()),
          ratio.target(),
          ratio.verdict());
    }
    return table;
  }
}
