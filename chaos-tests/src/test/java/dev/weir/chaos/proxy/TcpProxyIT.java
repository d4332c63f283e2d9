package dev.weir.chaos.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.chaos.network.VirtualNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks each toxic from the view of a client and a server. */
@Timeout(30)
@Isolated("some tests wait for milliseconds")
class TcpProxyIT {

  private static final byte[] WORDS = new byte[1_000];
  private static final int LONG_MILLIS = 10_000;
  private static final int SHORT_MILLIS = 50;

  static {
    Arrays.fill(WORDS, (byte) 7);
  }

  private ServerSocket listener;
  private TcpProxy proxy;
  private Socket client;
  private Socket server;

  @BeforeEach
  void connect() throws IOException {
    listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    InetSocketAddress target = (InetSocketAddress) listener.getLocalSocketAddress();
    proxy = TcpProxy.start(any, target, 42, System::nanoTime);
    client = new Socket(proxy.address().getAddress(), proxy.address().getPort());
    server = listener.accept();
    client.setSoTimeout(LONG_MILLIS);
    server.setSoTimeout(LONG_MILLIS);
  }

  @AfterEach
  void close() throws IOException {
    proxy.close();
    client.close();
    server.close();
    listener.close();
  }

  @Test
  void withoutToxics_bytesPassUnchanged() throws IOException {
    say(client, server);
    say(server, client);
    client.shutdownOutput();
    assertThat(server.getInputStream().read()).isEqualTo(-1);
    say(server, client);
    assertThat(proxy.effects(Direction.UPSTREAM).bytes()).isEqualTo(WORDS.length);
    assertThat(proxy.effects(Direction.DOWNSTREAM).bytes()).isEqualTo(2L * WORDS.length);
    assertThat(proxy.accepted()).isEqualTo(1);
  }

  @Test
  void latency_comesLater_andStopsAtOnce() throws IOException {
    Duration latency = Duration.ofMillis(100);
    proxy.set(Direction.DOWNSTREAM, new Toxic.Latency(latency, Duration.ofMillis(10)));
    long sent = System.nanoTime();
    say(client, server);
    say(server, client);
    assertThat(System.nanoTime() - sent).isGreaterThanOrEqualTo(latency.toNanos());
    assertThat(proxy.effects(Direction.DOWNSTREAM).of(Toxic.Latency.class)).isPositive();
    proxy.heal();
    long applied = proxy.effects(Direction.DOWNSTREAM).of(Toxic.Latency.class);
    say(server, client);
    assertThat(proxy.effects(Direction.DOWNSTREAM).of(Toxic.Latency.class)).isEqualTo(applied);
  }

  @Test
  void bandwidth_takesItsTime() throws IOException {
    proxy.set(Direction.UPSTREAM, new Toxic.Bandwidth(10 * WORDS.length));
    long sent = System.nanoTime();
    say(client, server);
    say(client, server);
    // The last piece is written before its delay.
    assertThat(System.nanoTime() - sent).isGreaterThan(Duration.ofMillis(170).toNanos());
  }

  @Test
  void slicer_cutsIntoPieces() throws IOException {
    proxy.set(Direction.UPSTREAM, new Toxic.Slicer(100, Duration.ofMillis(10)));
    client.getOutputStream().write(WORDS);
    int reads = 0;
    byte[] buffer = new byte[WORDS.length];
    for (int got = 0; got < WORDS.length; reads++) {
      got += server.getInputStream().read(buffer);
    }
    assertThat(reads).isGreaterThan(1);
  }

  @Test
  void slowClose_isSeenLater() throws IOException {
    Duration delay = Duration.ofMillis(100);
    proxy.set(Direction.UPSTREAM, new Toxic.SlowClose(delay));
    long closed = System.nanoTime();
    client.shutdownOutput();
    assertThat(server.getInputStream().read()).isEqualTo(-1);
    assertThat(System.nanoTime() - closed).isGreaterThanOrEqualTo(delay.toNanos());
  }

  @Test
  void timeout_swallows_thenCloses() throws IOException {
    proxy.set(Direction.UPSTREAM, new Toxic.Timeout(Duration.ofMillis(100)));
    client.getOutputStream().write(WORDS);
    assertThat(server.getInputStream().readAllBytes()).isEmpty();
  }

  @Test
  void resetPeer_reachesBothEnds() throws IOException {
    proxy.set(Direction.DOWNSTREAM, new Toxic.ResetPeer(Duration.ofMillis(50)));
    server.getOutputStream().write(WORDS);
    assertReset(client);
    assertReset(server);
  }

  @Test
  void limitData_closes() throws IOException {
    proxy.set(Direction.UPSTREAM, new Toxic.LimitData(300));
    client.getOutputStream().write(WORDS);
    assertThat(server.getInputStream().readAllBytes()).hasSize(300);
  }

  @Test
  void bitFlips_areCounted() throws IOException {
    proxy.set(Direction.UPSTREAM, new Toxic.BitFlips(0.01));
    client.getOutputStream().write(WORDS);
    byte[] got = server.getInputStream().readNBytes(WORDS.length);
    int flipped = 0;
    for (int i = 0; i < got.length; i++) {
      flipped += Integer.bitCount((got[i] ^ WORDS[i]) & 0xff);
    }
    assertThat(flipped)
        .isPositive()
        .isEqualTo((int) proxy.effects(Direction.UPSTREAM).of(Toxic.BitFlips.class));
  }

  @Test
  void halfOpen_swallowsOneDirection_andNeverMends() throws IOException {
    proxy.set(Direction.UPSTREAM, new Toxic.HalfOpen());
    client.getOutputStream().write(WORDS);
    say(server, client);
    assertNothingComes(server);
    assertThat(proxy.effects(Direction.UPSTREAM).of(Toxic.HalfOpen.class)).isPositive();
    proxy.heal();
    assertReset(server);
    assertReset(client);
  }

  @Test
  void lostAnswer_followsAServedRequest() throws IOException {
    proxy.set(Direction.DOWNSTREAM, new Toxic.LostAnswer(1));
    say(client, server);
    server.getOutputStream().write(WORDS);
    assertReset(client);
    assertThat(proxy.effects(Direction.DOWNSTREAM).bytes()).isZero();
  }

  @Test
  void reset_isPassedOn() throws IOException {
    client.setSoLinger(true, 0);
    client.close();
    assertReset(server);
  }

  @Test
  void missingServer_resetsTheClient() throws IOException {
    listener.close();
    try (Socket late = new Socket(proxy.address().getAddress(), proxy.address().getPort())) {
      late.setSoTimeout(LONG_MILLIS);
      assertReset(late);
    }
  }

  @Test
  @Tag("long")
  void between_interceptsTransparently() throws IOException {
    try (VirtualNetwork network = VirtualNetwork.create(2, 1, System::nanoTime);
        ServerSocket there = listen(network);
        TcpProxy unseen = TcpProxy.between(network, 1, 2, 5_000, 1, System::nanoTime);
        Socket here = network.inside(1, () -> new Socket(network.address(2), 5_000));
        Socket accepted = there.accept()) {
      say(here, accepted);
      assertThat(unseen.effects(Direction.UPSTREAM).bytes()).isEqualTo(WORDS.length);
      unseen.resetAll();
      here.setSoTimeout(LONG_MILLIS);
      assertReset(here);
      Awaitility.await().until(() -> network.connects(1, 2, 5_000));
    }
  }

  private static ServerSocket listen(VirtualNetwork network) throws IOException {
    InetAddress address = InetAddress.getByName(network.address(2));
    return network.inside(2, () -> new ServerSocket(5_000, 10, address));
  }

  private static void say(Socket from, Socket to) throws IOException {
    from.getOutputStream().write(WORDS);
    assertThat(to.getInputStream().readNBytes(WORDS.length)).isEqualTo(WORDS);
  }

  private static void assertReset(Socket socket) throws IOException {
    InputStream input = socket.getInputStream();
    assertThatThrownBy(input::readAllBytes)
        .isInstanceOf(SocketException.class)
        .hasMessageContaining("reset");
  }

  private static void assertNothingComes(Socket socket) throws IOException {
    socket.setSoTimeout(SHORT_MILLIS);
    InputStream input = socket.getInputStream();
    assertThatThrownBy(input::read).isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(LONG_MILLIS);
  }
}
