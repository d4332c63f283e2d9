package dev.weir.spring.test;

import dev.weir.client.ClientConfig;
import dev.weir.client.Elsewhere;
import dev.weir.spring.WeirConnectionDetails;
import dev.weir.test.WeirServer;
import dev.weir.topology.NodeAddress;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Connects the application to a server's first region, with failover to its other regions. */
final class WeirServerConnectionDetailsFactory
    extends ContainerConnectionDetailsFactory<WeirContainer, WeirConnectionDetails> {

  @Override
  protected WeirConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<WeirContainer> source) {
    return new ServerDetails(source);
  }

  private static final class ServerDetails extends ContainerConnectionDetails<WeirContainer>
      implements WeirConnectionDetails {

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

    /** Starts the server on the first call. */
    private ClientConfig config() {
      WeirServer server = (WeirServer) getContainer();
      return server.clientConfig(server.regionNames().get(0));
    }
  }
}
