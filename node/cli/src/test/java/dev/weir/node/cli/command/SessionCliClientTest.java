package dev.weir.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.ClientConfig;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionCliClientTest {

  /** The default connect timeout. */
  private static final Duration USUAL = ClientConfig.Connecting.DEFAULT.timeout();

  @Test
  void nodeThatCannotBeReached_isWaitedFor_noLongerThanTheUserWants() throws Exception {
    NodeAddress closedPort = closedPort();
    long begun = System.nanoTime();
    assertThatThrownBy(() ->
            SessionCliClient.connect(
                ClientConfig.of(List.of(closedPort)).withTimeout(Duration.ofMillis(100))))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_CONNECTED))
        .hasMessageContaining(closedPort.toString());
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(USUAL);
  }

  /** Returns an address whose port is closed. */
  private static NodeAddress closedPort() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket socket = new ServerSocket(0, 1, loopback)) {
      return new NodeAddress(loopback.getHostAddress(), socket.getLocalPort());
    }
  }
}
