package dev.weir.spring.test;

import dev.weir.client.ClientConfig;
import dev.weir.client.Elsewhere;
import dev.weir.spring.WeirClientConfigCustomizer;
import dev.weir.spring.WeirConnectionDetails;
import dev.weir.test.WeirServer;
import dev.weir.topology.NodeAddress;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.springframework.core.Ordered;

/** Connects the application to a server's first region, with failover to its other regions. */
final class WeirServerConnectionDetailsFactory
    extends ContainerConnectionDetailsFactory<WeirContainer, WeirConnectionDetails> {

  @Override
  protected WeirConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<WeirContainer> source) {
    return new ServerDetails(source);
  }

  private static final class ServerDetails extends ContainerConnectionDetails<WeirContainer>
      implements WeirConnectionDetails, WeirClientConfigCustomizer, Ordered {

    ServerDetails(ContainerConnectionSource<WeirContainer> source) {
      super(source);
    }

    @Override
    public List<NodeAddress> contacts() {
      return config().contacts();
    }

    @Override
    public List<Elsewhere> regions() {
      return config().elsewhere();
    }

    /**
     * Replaces default timeouts with the server's, which allow for a cold node on a busy machine.
     */
    @Override
    public ClientConfig customize(ClientConfig application) {
      ClientConfig server = config();
      boolean ownTimeout = !application.timeout().equals(ClientConfig.DEFAULT_TIMEOUT);
      boolean ownConnecting = !application.connecting().equals(ClientConfig.Connecting.DEFAULT);
      return application
          .withTimeout((ownTimeout ? application : server).timeout())
          .withConnecting((ownConnecting ? application : server).connecting());
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    /** Starts the server on the first call. */
    private ClientConfig config() {
      WeirServer server = (WeirServer) getContainer();
      return server.clientConfig(server.regionNames().get(0));
    }
  }
}
