package dev.weir.spring.test;

import dev.weir.test.WeirServer;
import org.springframework.util.ClassUtils;

/**
 * Makes each {@link WeirServer} acceptable to {@code @ServiceConnection}. Public only for the
 * service loader.
 *
 * <p>Spring Boot refuses a field whose value is not a Testcontainers {@code Container}, and then
 * asks it only for its image name. A proxy adds that interface, so {@code weir-test} needs no
 * Testcontainers and nothing looks for Docker.
 */
public final class ServiceConnectionDecorator implements WeirServer.Decorator {

  private static final String ANNOTATION =
      "org.springframework.boot.testcontainers.service.connection.ServiceConnection";

  @Override
  public WeirServer decorate(WeirServer server) {
    return ClassUtils.isPresent(ANNOTATION, getClass().getClassLoader())
        ? WeirContainer.proxy(server)
        : server;
  }
}
