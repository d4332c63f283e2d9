package dev.weir.chaos.bench.report;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import dev.weir.node.foundation.text.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the ratios of two runs of one scenario, for example on two commits. */
public record RunComparison(String scenario, List<Change> changes) {

  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  /**
   * The change of one ratio.
   *
   * @param apart whether the two runs' ranges are disjoint, so that the change exceeds the noise;
   *     false for a run of one round
   * @param metAfter whether the later figure reaches the earlier run's target, so that a raised
   *     target does not count as a loss
   */
  public record Change(
      String id, double before, double after, boolean apart, boolean metBefore, boolean metAfter) {

    double times() {
      return after / before;
    }

    boolean isLost() {
      return metBefore && !metAfter;
    }
  }

  public RunComparison {
    changes = List.copyOf(changes);
  }

  /**
   * Reads two outputs of {@code weir bench run … -o json}.
   *
   * @throws WeirException FILE_UNREADABLE if a file is unreadable or not a report; INVALID_ARGUMENT
   *     if the scenarios differ or no ratio is in both
   */
  public static RunComparison of(Path before, Path after) {
    JsonNode one = read(before);
    JsonNode other = read(after);
    String scenario = one.path("scenario").asString("");
    if (!scenario.equals(other.path("scenario").asString(""))) {
      throw WeirException.invalid(
          "%s has scenario %s, but %s has %s; compare two runs of one scenario"
              .formatted(before, scenario, after, other.path("scenario").asString("")));
    }
    List<Change> changes = new ArrayList<>();
    for (Map.Entry<String, JsonNode> ratio : one.path("ratios").properties()) {
      JsonNode then = other.path("ratios").path(ratio.getKey());
      if (!then.isMissingNode()) {
        changes.add(change(ratio.getKey(), ratio.getValue(), then));
      }
    }
    if (changes.isEmpty()) {
      throw WeirException.invalid("%s and %s have no ratio in common".formatted(before, after));
    }
    return new RunComparison(scenario, changes);
  }

  private static Change change(String id, JsonNode before, JsonNode after) {
    boolean apart =
        isRange(before)
            && isRange(after)
            && (after.path("min").asDouble() > before.path("max").asDouble()
                || after.path("max").asDouble() < before.path("min").asDouble());
    double later = after.path("median").asDouble();
    return new Change(
        id,
        before.path("median").asDouble(),
        later,
        apart,
        before.path("met").asBoolean(),
        Threshold.parse(before.path("target").asString(""))
            .map(target -> target.isMetBy(later))
            .orElseGet(() -> after.path("met").asBoolean()));
  }

  private static boolean isRange(JsonNode ratio) {
    return ratio.path("min").asDouble() < ratio.path("max").asDouble();
  }

  private static JsonNode read(Path file) {
    try {
      JsonNode node = MAPPER.readTree(Files.readString(file));
      if (node.path("scenario").isString() && node.path("ratios").isObject()) {
        return node;
      }
      throw new WeirException(
          ErrorCode.FILE_UNREADABLE,
          file + " is not a report; create one with weir bench run SCENARIO -o json");
    } catch (IOException | JacksonException e) {
      throw new WeirException(
          ErrorCode.FILE_UNREADABLE, "cannot read %s: %s".formatted(file, FileErrors.reason(e)), e);
    }
  }

  /** Prints the comparison. Returns 1 if only the earlier run met a target. */
  public int print(Output output) {
    if (output.isJson()) {
      output.json(json());
    } else {
      TextTable table = TextTable.of("RATIO", "BEFORE", "AFTER", "TIMES", "BEYOND NOISE", "TARGET");
      for (Change change : changes) {
        table.row(
            change.id(),
            ResultTable.text(change.before()),
            ResultTable.text(change.after()),
            "%.2f".formatted(change.times()),
            change.apart() ? "yes" : "no",
            met(change.metBefore()) + " → " + met(change.metAfter()));
      }
      table.print(output);
    }
    return changes.stream().anyMatch(Change::isLost) ? ExitStatus.FAILED : ExitStatus.OK;
  }

  private static String met(boolean met) {
    return met ? "met" : "missed";
  }

  Map<String, Object> json() {
    Map<String, Object> byId = new LinkedHashMap<>();
    for (Change change : changes) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("before", change.before());
      json.put("after", change.after());
      json.put("times", change.times());
      json.put("beyond_noise", change.apart());
      json.put("met_before", change.metBefore());
      json.put("met_after", change.metAfter());
      byId.put(change.id(), json);
    }
    return Map.of("scenario", scenario, "ratios", byId);
  }
}
