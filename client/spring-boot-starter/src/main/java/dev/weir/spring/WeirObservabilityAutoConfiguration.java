package dev.weir.spring;

import dev.weir.client.WeirClient;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds health and metrics for the {@link WeirClient} bean, each if its library is present. */
@AutoConfiguration(after = WeirAutoConfiguration.class)
public final class WeirObservabilityAutoConfiguration {

  /** The health component {@code weir}. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnSingleCandidate(WeirClient.class)
  static final class HealthConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("weir")
    @ConditionalOnMissingBean(name = "weirHealthIndicator")
    WeirHealthIndicator weirHealthIndicator(WeirClient client) {
      return new WeirHealthIndicator(client);
    }
  }

  /** The meters {@code weir.client.*}. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  @ConditionalOnSingleCandidate(WeirClient.class)
  static final class MetricsConfiguration {
    @Bean
    WeirClientMetrics weirClientMetrics(WeirClient client) {
      return new WeirClientMetrics(client);
    }
  }
}
