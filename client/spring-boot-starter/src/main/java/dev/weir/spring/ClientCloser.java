package dev.weir.spring;

import dev.weir.client.WeirClient;
import java.util.Optional;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;

/**
 * Closes the client after the application's beans are destroyed.
 *
 * <p>Spring destroys a bean before those injected into it, and otherwise in reverse order of
 * creation. A bean that looks the client up lazily could therefore outlive it. This bean is a
 * post-processor only because Spring creates those first, and so destroys them last.
 */
final class ClientCloser implements BeanFactoryPostProcessor, PriorityOrdered, DisposableBean {

  private volatile Optional<WeirClient> client = Optional.empty();

  WeirClient closeLast(WeirClient started) {
    client = Optional.of(started);
    return started;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {}

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void destroy() {
    client.ifPresent(WeirClient::close);
  }
}
