package dev.weir.spring;

import static dev.weir.spring.StartupException.checking;

import dev.weir.client.ClientConfig;
import dev.weir.client.Elsewhere;
import dev.weir.client.WeirClient;
import dev.weir.client.protocol.Query;
import dev.weir.client.transport.Ground;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import java.util.List;
import java.util.function.Function;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Creates the {@link WeirClient} bean, unless the application defines one. */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "weir.enabled", matchIfMissing = true)
@ConditionalOnMissingBean(WeirClient.class)
@EnableConfigurationProperties(WeirProperties.class)
public final class WeirAutoConfiguration {

  @Bean
  static ClientCloser weirClientCloser() {
    return new ClientCloser();
  }

  @Bean
  @ConditionalOnMissingBean
  WeirConnectionDetails weirConnectionDetails(
      WeirProperties properties, ObjectProvider<SslBundles> bundles) {
    return new PropertiesConnectionDetails(properties, bundles::getObject);
  }

  @Bean
  @ConditionalOnMissingBean
  ClientConfig weirClientConfig(
      WeirProperties properties,
      WeirConnectionDetails details,
      Environment environment,
      ObjectProvider<WeirClientConfigCustomizer> customizers) {
    List<NodeAddress> contacts = details.contacts();
    ClientConfig config =
        checking("weir.contacts", () -> ClientConfig.of(contacts))
            .withSecurity(details.security())
            .withConnecting(checking("weir.connecting", properties.connecting()::toConfig))
            .withLimits(checking("weir.limits", properties.limits()::toConfig));
    for (Elsewhere region : details.regions()) {
      config = apply("weir.regions", config::withRegion, region);
    }
    config = apply("weir.timeout", config::withTimeout, properties.timeout());
    config = apply("weir.name", config::withName, name(properties, environment, config.name()));
    for (WeirClientConfigCustomizer customizer : customizers.orderedStream().toList()) {
      config = customizer.customize(config);
    }
    return config;
  }

  /** Never lazy, because the first use may come during shutdown, when Spring creates no beans. */
  @Bean(destroyMethod = "")
  @Lazy(false)
  WeirClient weirClient(ClientConfig config, WeirProperties properties, ClientCloser closer) {
    try {
      WeirClient client =
          properties.failFast()
              ? WeirClient.connect(config)
              : WeirClient.on(config, Ground.machine());
      client.setReadSharing(properties.readSharing());
      return closer.closeLast(client);
    } catch (WeirException e) {
      throw StartupException.notConnected(e);
    }
  }

  private static String name(WeirProperties properties, Environment environment, String fallback) {
    if (properties.name() != null) {
      return properties.name();
    }
    String application = environment.getProperty("spring.application.name", fallback);
    return application.substring(0, Math.min(application.length(), Query.Hello.MAX_NAME));
  }

  private static <T> ClientConfig apply(String property, Function<T, ClientConfig> with, T value) {
    return checking(property, () -> with.apply(value));
  }
}
