package dev.weir.chaos.bench.report;

import dev.weir.node.cli.ExitStatus;
import dev.weir.node.cli.Output;
import dev.weir.node.cli.TextTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The results of a scenario.
 *
 * @param warnings conditions that may have distorted the results
 */
public record BenchReport(
    String scenario, List<MeasuredRatio> ratios, List<ResultTable> figures, List<String> warnings) {

  public BenchReport {
    ratios = List.copyOf(ratios);
    figures = List.copyOf(figures);
    warnings = List.copyOf(warnings);
  }

  /** Whether all targets are met. */
  public boolean isMet() {
    return ratios.stream().allMatch(MeasuredRatio::isMet);
  }

  /** Prints tables, or one object with {@code -o json}. Returns the exit status. */
  public int print(Output output) {
    warnings.forEach(warning -> output.note("warning: " + warning));
    if (output.isJson()) {
      output.json(json());
    } else {
      for (ResultTable each : figures) {
        if (!each.rows().isEmpty()) {
          each.print(output);
          output.line("");
        }
      }
      if (!ratios.isEmpty()) {
        table().print(output);
      }
    }
    return isMet() ? ExitStatus.OK : ExitStatus.FAILED;
  }

  Map<String, Object> json() {
    Map<String, Object> byId = new LinkedHashMap<>();
    ratios.forEach(ratio -> byId.put(ratio.id(), ratio.json()));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("scenario", scenario);
    json.put("ratios", byId);
    figures.forEach(each -> json.put(each.name(), each.json()));
    json.put("warnings", warnings);
    return json;
  }

  private TextTable table() {
    TextTable table = TextTable.of("RATIO", "OF", "MEDIAN", "MIN", "MAX", "TARGET", "MET");
    for (MeasuredRatio ratio : ratios) {
      table.row(
          ratio.id(),
          ratio.meaning(),
          ResultTable.text(ratio.median()),
          ResultTable.text(ratio.min()),
          ResultTable.text(ratio.max()),
          ratio.target(),
          met(ratio.isMet()));
    }
    return table;
  }

  /** Returns the word for a table's MET column. */
  public static String met(boolean met) {
    return met ? "met" : "missed";
  }
}
