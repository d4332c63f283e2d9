package dev.weir.chaos.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/** What a node says of itself at {@code /metrics}; nothing while it cannot be asked. */
public final class NodeMetrics {

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Map<String, Double> values;

  private NodeMetrics(Map<String, Double> values) {
    this.values = values;
  }

  /** Asks a node; blocks, for two seconds at most. */
  public static NodeMetrics of(NodePlan node) {
    return of(node, AdminPort.PLAIN);
  }

  /** The same for a node that may be protected. */
  public static NodeMetrics of(NodePlan node, AdminPort port) {
    String body =
        port.poll(node.admin(), "/metrics", PATIENCE)
            .map(bytes -> new String(bytes, UTF_8))
            .orElse("");
    return new NodeMetrics(
        body.lines()
            .filter(line -> line.startsWith("weir_") || line.startsWith("jvm_memory_"))
            .collect(
                Collectors.toMap(
                    line -> line.substring(0, line.lastIndexOf(' ')),
                    line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)),
                    (one, other) -> one)));
  }

  /** A value, 0 if there is none. */
  public double value(String series) {
    return values.getOrDefault(series, 0.0);
  }

  /** The sum over all series that begin so. */
  public double sum(String beginning) {
    return values.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(beginning))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  /** The number of the table that it serves by. */
  public long epoch() {
    return (long) value("weir_ownership_epoch");
  }

  /** How many nodes it sees in its region, itself among them. */
  public long members() {
    return (long) value("weir_ownership_members");
  }

  /** How many ranges it owns. */
  public long owned() {
    return (long) value("weir_ownership_ranges{state=\"owned\"}");
  }
}
