package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Query;
import dev.weir.messages.MessageId;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.time.InstantSource;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Responses of an evacuated region advise clients to use other regions. */
class AwayAdviceTest {

  @Test
  void answers_carryThePercentage_whileThereIsOne() throws Exception {
    AtomicInteger away = new AtomicInteger();
    ServerServices usual = FakeServices.of(new FakeMessages(), seenMicros -> MessageId.MIN);
    var services =
        new ServerServices(
            usual.messages(),
            usual.naming(),
            usual.leaseHandler(),
            usual.spreading(),
            away::get,
            usual.observers());
    try (ProtocolServer server = server(services);
        RawClient client = RawClient.welcomed(server.start())) {
      client.send(2, new Query.Ping());
      assertThat(client.receive().away()).isEmpty();

      away.set(60);
      client.send(3, new Query.Ping());
      assertThat(client.receive().away()).isEqualTo(OptionalInt.of(60));
      client.send(4, new Query.LeaseWorker(new UUID(1, 2), OptionalInt.empty()));
      assertThat(client.receive().away()).isEqualTo(OptionalInt.of(60));

      away.set(1_000);
      client.send(5, new Query.Ping());
      assertThat(client.receive().away()).isEqualTo(OptionalInt.of(100));
      away.set(0);
      client.send(6, new Query.Ping());
      assertThat(client.receive().away()).isEmpty();
    }
  }

  private static ProtocolServer server(ServerServices services) {
    return new ProtocolServer(
        new ConnectionAcceptor(
            ServerConfig.at(new NodeAddress("127.0.0.1", 0)),
            new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
            services,
            ClientAuthenticator.open(),
            new HybridClock(InstantSource.system()),
            System::nanoTime));
  }
}
