package dev.weir.node.cli;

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
    NodeAddress nobody = nobody();
    long begun = System.nanoTime();
    assertThatThrownBy(() ->
            SessionCliClient.connect(
                List.of(nobody), Duration.ofMillis(100), ClientConfig.Security.NONE))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_CONNECTED))
        .hasMessageContaining(nobody.toString());
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(USUAL);
  }

  /** Returns an address whose port is closed. */
  private static NodeAddress nobody() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket socket = new ServerSocket(0, 1, loopback)) {
      return new NodeAddress(loopback.getHostAddress(), socket.getLocalPort());
    }
  }
}
