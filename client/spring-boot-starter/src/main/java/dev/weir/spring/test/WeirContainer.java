package dev.weir.spring.test;

import dev.weir.test.WeirServer;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.testcontainers.containers.Container;

/**
 * Marks a {@link WeirServer} that Spring Boot takes for a container. Public only for the proxy
 * class, which is in the server's package.
 */
public interface WeirContainer extends Container<WeirContainer> {

  /** Returns a server that delegates to this one, and is also a {@code WeirContainer}. */
  static WeirServer proxy(WeirServer server) {
    MethodInterceptor containerMethods =
        invocation -> {
          Method method = invocation.getMethod();
          if (method.getDeclaringClass().isInstance(server)) {
            return invocation.proceed();
          }
          if (method.getName().equals("getDockerImageName")) {
            return "weir";
          }
          // This includes the interface's default methods, which would look for Docker.
          throw new UnsupportedOperationException(
              "a WeirServer runs without a container, so it has no " + method.getName());
        };
    ProxyFactory factory = new ProxyFactory();
    factory.setTarget(server);
    factory.setProxyTargetClass(true);
    factory.addInterface(WeirContainer.class);
    factory.addAdvice(containerMethods);
    return (WeirServer) factory.getProxy(WeirContainer.class.getClassLoader());
  }
}
