package dev.weir.spring;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;

/** Application contexts with the starter. */
final class Contexts {

  static final ApplicationContextRunner DEFAULT =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  SslAutoConfiguration.class,
                  WeirAutoConfiguration.class,
                  WeirObservabilityAutoConfiguration.class));

  /** Waits long enough for a node on a busy machine. */
  static final ApplicationContextRunner PATIENT =
      DEFAULT.withPropertyValues(
          "weir.timeout=60s",
          "weir.connecting.timeout=60s",
          "weir.connecting.attempt-timeout=60s",
          "weir.connecting.suspect-after=60s");

  private Contexts() {}

  /** Finds the starter as an application does. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}
}
