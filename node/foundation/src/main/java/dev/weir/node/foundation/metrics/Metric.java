package dev.weir.node.foundation.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The declaration of one metric. Its methods register time series, and take one value per label, in
 * order. Registering is slow: code on the request path keeps the result.
 *
 * @param name with dots, as Micrometer expects
 */
public record Metric(String name, Type type, List<Label> labels, String help) {

  /** The Prometheus type. */
  public enum Type {
    COUNTER,
    GAUGE,
    HISTOGRAM
  }

  /** A label, with its values if they are few and fixed. */
  public record Label(String name, List<String> values) {}

  /** Returns an enum constant as the value of a label. */
  public static String labelValue(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the name in a scrape. A histogram's series add {@code _bucket} and others to it. */
  public String exportedName() {
    return name.replace('.', '_')
        + switch (type) {
          case COUNTER -> "_total";
          case GAUGE -> "";
          case HISTOGRAM -> "_seconds";
        };
  }

  /** Registers a counter, or returns the existing one. */
  public Counter counter(MeterRegistry registry, String... values) {
    return Counter.builder(name).description(help).tags(tags(values)).register(registry);
  }

  /** Registers one counter per constant of {@code lastLabel}, and returns a fast lookup. */
  public <E extends Enum<E>> Function<E, Counter> counters(
      MeterRegistry registry, Class<E> lastLabel, String... firstValues) {
    Map<E, Counter> counters = new EnumMap<>(lastLabel);
    String[] values = Arrays.copyOf(firstValues, firstValues.length + 1);
    for (E constant : lastLabel.getEnumConstants()) {
      values[firstValues.length] = labelValue(constant);
      counters.put(constant, counter(registry, values));
    }
    return constant -> Objects.requireNonNull(counters.get(constant));
  }

  /** Registers a gauge or counter whose value the component keeps. Scrapes call {@code source}. */
  public void observe(MeterRegistry registry, DoubleSupplier source, String... values) {
    switch (type) {
      case GAUGE -> gauge(registry, source, values);
      case COUNTER ->
          FunctionCounter.builder(name, source, reading(source))
              .description(help)
              .tags(tags(values))
              .register(registry);
      case HISTOGRAM -> throw new IllegalStateException(name + " is a histogram");
    }
  }

  /** Registers a gauge, and returns it so that the caller can remove it. */
  public Gauge gauge(MeterRegistry registry, DoubleSupplier source, String... values) {
    return Gauge.builder(name, source, reading(source))
        .description(help)
        .tags(tags(values))
        .register(registry);
  }

  /** Micrometer holds the observed object weakly. Capturing it in the function keeps it alive. */
  private static ToDoubleFunction<Object> reading(DoubleSupplier source) {
    return _ -> source.getAsDouble();
  }

  private Tags tags(String... values) {
    if (values.length != labels.size()) {
      throw new IllegalArgumentException(
          "%s has %d labels, not %d".formatted(name, labels.size(), values.length));
    }
    Tags tags = Tags.empty();
    for (int i = 0; i < values.length; i++) {
      tags = tags.and(labels.get(i).name(), values[i]);
    }
    return tags;
  }
}
