package dev.weir.spring;

import dev.weir.client.ClientConfig;

/**
 * A bean that changes the client's configuration after the properties are applied. Use it for a
 * callback executor or a supplier of credentials. Several run in their {@code @Order}.
 */
@FunctionalInterface
public interface WeirClientConfigCustomizer {

  /** Returns the configuration to use. */
  ClientConfig customize(ClientConfig config);
}
