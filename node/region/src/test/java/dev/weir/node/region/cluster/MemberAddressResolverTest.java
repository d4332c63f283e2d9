package dev.weir.node.region.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.topology.NodeAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class MemberAddressResolverTest {

  @Test
  void ipAddress_isResolvedOnce_andANameAtEachCall() {
    List<String> asked = new CopyOnWriteArrayList<>();
    var names =
        new MemberAddressResolver(
            List.of(new NodeAddress("127.0.0.1", 1), new NodeAddress("name.test", 2)),
            host -> {
              asked.add(host);
              return new InetAddress[] {InetAddress.ofLiteral("127.0.0.1")};
            });

    await().until(() -> names.addresses().size() == 2 && asked.size() > 4);

    assertThat(asked).containsOnlyOnce("127.0.0.1");
  }
}
