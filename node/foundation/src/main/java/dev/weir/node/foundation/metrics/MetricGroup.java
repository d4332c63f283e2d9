package dev.weir.node.foundation.metrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The metrics of one component, in the order of their declaration. Declare metrics in static
 * initializers only; the group is read-only afterwards.
 */
public final class MetricGroup {

  private final String title;
  private final List<Metric> metrics = new ArrayList<>();

  public MetricGroup(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }

  public List<Metric> metrics() {
    return List.copyOf(metrics);
  }

  /** A value that only grows. */
  public Draft counter(String name) {
    return new Draft(name, Metric.Type.COUNTER);
  }

  /** A value that is read at each scrape. */
  public Draft gauge(String name) {
    return new Draft(name, Metric.Type.GAUGE);
  }

  /** A distribution of durations. */
  public Draft histogram(String name) {
    return new Draft(name, Metric.Type.HISTOGRAM);
  }

  /** A metric that still needs its help text. */
  public final class Draft {

    private final String name;
    private final Metric.Type type;
    private final List<Metric.Label> labels = new ArrayList<>();

    private Draft(String name, Metric.Type type) {
      this.name = name;
      this.type = type;
    }

    /** Adds a label, with its values if they are few and fixed. */
    public Draft label(String label, String... values) {
      labels.add(new Metric.Label(label, List.of(values)));
      return this;
    }

    /** Adds a label whose values are the constants of an enum. */
    public <E extends Enum<E>> Draft label(String label, Class<E> values) {
      return label(
          label,
          Arrays.stream(values.getEnumConstants()).map(Metric::labelValue).toArray(String[]::new));
    }

    /** Completes the metric and adds it to the group. */
    public Metric help(String help) {
      Metric metric = new Metric(name, type, List.copyOf(labels), help);
      metrics.add(metric);
      return metric;
    }
  }
}
