package dev.weir.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Reports unknown {@code weir.*} keys. Spring Boot's own report prints the value, which may be a
 * token.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class UnknownPropertyAnalyzer
    extends AbstractFailureAnalyzer<UnboundConfigurationPropertiesException> {

  @Override
  protected @Nullable FailureAnalysis analyze(
      Throwable rootFailure, UnboundConfigurationPropertiesException cause) {
    List<String> unknown =
        cause.getUnboundProperties().stream()
            .filter(property -> property.getName().toString().startsWith("weir."))
            .map(property ->
                "%s is unknown (%s)".formatted(property.getName(), property.getOrigin()))
            .toList();
    return unknown.isEmpty()
        ? null
        : new FailureAnalysis(
            String.join("\n", unknown),
            "Correct the key's spelling or indentation, or remove it.",
            cause);
  }
}
