package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.client.tls.Tls;
import dev.weir.client.transport.Ground;
import dev.weir.client.transport.Peers;
import dev.weir.client.transport.PeersConfig;
import dev.weir.client.transport.RegionLink;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Answer;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import dev.weir.node.foundation.requests.CoalescedAnswer;
import dev.weir.node.foundation.requests.CoalescedAnswer.EncodeOnce;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Epoch;
import dev.weir.topology.Member;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Fault F35: certificates that are expired, of the wrong authority, missing, replaced. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("store")
@Tag("core")
class TlsHandlersTest {

  private static final Duration SHORT = Duration.ofMillis(300);
  private static final MessageId ID = MessageId.floor(1_500_000_000_000L);

  @TempDir private Path directory;
  private SecuredServer secured;

  @BeforeEach
  void open() throws IOException {
    secured = new SecuredServer(directory, SecuredServer.LONG, SecuredServer.LONG);
  }

  @AfterEach
  void close() {
    secured.close();
  }

  private CompletableFuture<Found> get(WeirClient client) {
    return client.get(new Get(new ChannelId(1), ID), client.call()).toCompletableFuture();
  }

  private void assertServes(WeirClient client) throws Exception {
    CompletableFuture<Found> asked = get(client);
    Message message = Message.created(ID, 7, Body.of("hello"));
    secured.messages.take().answer(new Found(Optional.of(message)));
    assertThat(asked.get().message()).contains(message);
  }

  private static void assertNotConnected(ThrowingCallable connecting, String why) {
    assertThatThrownBy(connecting)
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_CONNECTED))
        .hasMessageContaining(why);
  }

  /** Shortens timeouts, because the client would keep retrying. */
  private static ClientConfig hurried(ClientConfig config) {
    ClientConfig.Connecting usual = ClientConfig.Connecting.DEFAULT;
    return config.withConnecting(
        new ClientConfig.Connecting(
            Duration.ofSeconds(3),
            Duration.ofSeconds(3),
            usual.minBackoff(),
            usual.maxBackoff(),
            usual.pingInterval(),
            usual.suspectAfter()));
  }

  @Test
  void certificateOfTheAuthority_isAsGoodAsANode() throws Exception {
    assertServes(secured.connect(secured.config(secured.authority.issue("peer", true))));
  }

  /** Frames of all sizes, so that TLS record boundaries fall anywhere. */
  @Test
  void everything_arrives_whateverItsSize() throws Exception {
    WeirClient client = secured.connect(secured.config(secured.authority.issue("peer", true)));
    for (int round = 0; round < 5; round++) {
      CompletableFuture<?>[] asked = new CompletableFuture<?>[200];
      for (int i = 0; i < asked.length; i++) {
        Message message = message(i);
        asked[i] =
            client
                .append(new Append(new ChannelId(i), ID, i, message.body()), client.call())
                .thenCompose(
                    done -> client.get(new Get(new ChannelId(message.author()), ID), client.call()))
                .thenAccept(found -> assertThat(found.message()).contains(message))
                .toCompletableFuture();
      }
      for (int i = 0; i < 2 * asked.length; i++) {
        FakeMessages.Asked next = secured.messages.take();
        if (next.request() instanceof Get wanted) {
          next.answer(new Found(Optional.of(message((int) wanted.channel().value()))));
        } else {
          Append given = (Append) next.request();
          assertThat(given.body()).isEqualTo(message((int) given.author()).body());
          next.answer(new Acknowledged());
        }
      }
      CompletableFuture.allOf(asked).get();
    }
  }

  private static Message message(int number) {
    return Message.created(ID, number, Body.of(("%04d".formatted(number)).repeat(number * 17)));
  }

  /** Encryption must not modify the shared bytes. */
  @Test
  void coalescedAnswer_reachesEachClient() throws Exception {
    WeirClient client = secured.connect(secured.config(secured.authority.issue("peer", true)));
    client.setReadSharing(false);
    List<CompletableFuture<Found>> asked = Stream.generate(() -> get(client)).limit(100).toList();
    Found found = new Found(Optional.of(message(300)));
    try (EncodeOnce whole = new EncodeOnce(found)) {
      for (int i = 0; i < asked.size(); i++) {
        secured.messages.take().tell(new CoalescedAnswer<>(whole, Optional.empty(), Receipt.NONE));
      }
      for (CompletableFuture<Found> each : asked) {
        assertThat(each.get()).isEqualTo(found);
      }
    }
  }

  @Test
  void nodeOfAnotherAuthority_isNotTrusted() {
    Path other = new TestCertificateAuthority(directory, "other").certificate();
    ClientConfig config = ClientConfig.of(secured.address.toString()).withTls(Tls.trusting(other));
    assertNotConnected(() -> secured.connect(hurried(config)), "PKIX path");
  }

  @Test
  void nodeWithAnExpiredCertificate_isNotTrusted() {
    secured.authority.issue("node", false);
    assertThat(secured.tls.refresh()).isTrue();
    assertNotConnected(() -> secured.connect(hurried(secured.config())), "validity check failed");
  }

  @Test
  void nodeOfAnotherName_isNotTrusted() {
    ClientConfig config =
        ClientConfig.of("localhost:" + secured.address.port())
            .withTls(Tls.trusting(secured.authority.certificate()));
    assertNotConnected(() -> secured.connect(hurried(config)), "No name matching localhost");
  }

  @Test
  void plaintextClient_getsAdvice() {
    ClientConfig config = ClientConfig.of(secured.address.toString());
    assertThatThrownBy(() -> secured.connect(config))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED))
        .hasMessageContaining("this node requires TLS");
  }

  @Test
  void clientWithoutCertificateOrToken_getsAdvice() {
    assertThatThrownBy(() -> secured.connect(secured.config()))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED))
        .hasMessageContaining("a client certificate is required");
  }

  @Test
  void clientWithAnExpiredCertificate_isClosed() {
    TestCertificateAuthority.Leaf expired = secured.authority.issue("peer", false);
    assertThatThrownBy(() -> secured.connect(hurried(secured.config(expired))))
        .isInstanceOf(WeirException.class);
    assertThat(secured.messages.waiting()).isZero();
  }

  @Test
  void clientOfAnotherAuthority_isRejected() {
    TestCertificateAuthority.Leaf stranger =
        new TestCertificateAuthority(directory, "other").issue("peer", true);
    assertThatThrownBy(() -> secured.connect(hurried(secured.config(stranger))))
        .isInstanceOf(WeirException.class);
    assertThat(secured.messages.waiting()).isZero();
  }

  /** A node's certificate grants all permissions at peers and in remote regions. */
  @Test
  void nodes_askEachOther_andOtherRegions() throws Exception {
    TestCertificateAuthority.Leaf own = secured.authority.issue("eu-2", true);
    Ground ground =
        Ground.machine()
            .withTls(
                Tls.trusting(secured.authority.certificate())
                    .withCertificate(own.certificate(), own.key()));
    NodeId node = new NodeId("eu-1");
    Region region = new Region("eu");
    Call call = Call.by(Deadline.in(Duration.ofSeconds(10), System::nanoTime));
    Get anywhere = new Get(new ChannelId(-7), ID);
    try (Peers peers = Peers.on(PeersConfig.of(new NodeId("eu-2")), ground);
        RegionLink link = RegionLink.on(region, List.of(secured.address), Runnable::run, ground)) {
      peers.learn(
          RangeTable.of(
              region,
              new Epoch(1, node),
              List.of(new Member(node, secured.address)),
              new int[] {0},
              new int[] {-1}));
      await().until(() -> link.isReachable() && secured.server.acceptor().connections() == 2);
      for (RequestHandler capacity : List.of(link, new Peer(peers, node))) {
        await()
            .until(() -> {
              CompletableFuture<Served<Found>> asked =
                  capacity.handle(anywhere, call).toCompletableFuture();
              secured
                  .messages
                  .takeUnless(asked::isDone)
                  .ifPresent(served -> served.answer(new Found(Optional.empty())));
              return asked.handle((found, failure) -> failure == null).get();
            });
      }
    }
  }

  private record Peer(Peers peers, NodeId node) implements RequestHandler {
    @Override
    public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
      return peers.ask(node, request, call);
    }
  }

  /** A full CA rotation is invisible to the client. */
  @Test
  void authorities_areReplaced_withoutDroppingConnections() throws Exception {
    WeirClient before = secured.connect(secured.config(secured.authority.issue("peer", true)));
    CompletableFuture<Found> inFlight = get(before);
    FakeMessages.Asked asked = secured.messages.take();
    TestCertificateAuthority next = new TestCertificateAuthority(directory, "next");
    Files.write(
        secured.authorities, Files.readAllBytes(next.certificate()), StandardOpenOption.APPEND);
    assertThat(secured.tls.refresh()).isTrue();
    next.issue("node", true);
    assertThat(secured.tls.refresh()).isTrue();
    TestCertificateAuthority.Leaf own = next.issue("new-peer", true);
    WeirClient after =
        secured.connect(
            ClientConfig.of(secured.address.toString())
                .withTls(
                    Tls.trusting(next.certificate())
                        .withCertificate(own.certificate(), own.key())));
    assertServes(after);
    asked.answer(new Found(Optional.empty()));
    assertThat(inFlight.get().message()).isEmpty();
    assertServes(before);
    assertThat(secured.server.acceptor().connections()).isEqualTo(2);
    assertNotConnected(() -> secured.connect(hurried(secured.config())), "PKIX path");
  }

  /** The last step of a rotation. The client's connection is from before the first. */
  @Test
  void removedAuthority_endsItsConnections_andARenewedClientNoticesNothing() throws Exception {
    WeirClient renewed = secured.connect(secured.config(secured.authority.issue("peer", true)));
    Call patient = Call.by(Deadline.in(SecuredServer.LONG, System::nanoTime));
    var inFlight = renewed.get(new Get(new ChannelId(2), ID), patient).toCompletableFuture();
    FakeMessages.Asked asked = secured.messages.take();
    secured.connect(secured.config(secured.authority.issue("left-behind", true)));
    TestCertificateAuthority next = new TestCertificateAuthority(directory, "next");
    next.issue("peer", true);
    Files.write(secured.authorities, Files.readAllBytes(next.certificate()));
    assertThat(secured.tls.refresh()).isTrue();

    assertServes(renewed);
    // Meanwhile the client pings on its old connection, whose answer is late.
    await().during(Duration.ofSeconds(2)).until(() -> secured.server.acceptor().connections() == 2);
    asked.answer(new Found(Optional.empty()));
    assertThat(inFlight.get().message()).isEmpty();
    await().until(() -> secured.server.acceptor().connections() == 1);
  }

  @Test
  void revokedNode_getsNoFurtherRequest_andNoNewConnection() throws Exception {
    var revoked = new AtomicReference<Predicate<X509Certificate>>(_ -> false);
    TestCertificateAuthority.Leaf own = secured.authority.issue("peer", true);
    Tls tls = Tls.trusting(secured.authorities).withCertificate(own.certificate(), own.key());
    ClientConfig config = secured.config().withTls(tls.revoking(revoked::get));
    WeirClient client = secured.connect(hurried(config));
    assertServes(client);

    revoked.set(node -> node.getSubjectX500Principal().getName().equals("CN=node"));

    var _ = get(client);
    await().until(() -> secured.server.acceptor().connections() == 0);
    assertThat(secured.messages.waiting()).isZero();
    assertNotConnected(() -> secured.connect(hurried(config)), "'CN=node' was revoked");
  }

  @Test
  void givenContext_takesNoCertificate() throws Exception {
    TestCertificateAuthority.Leaf own = secured.authority.issue("peer", true);
    Tls given = Tls.of(secured.tls.context());
    assertThatThrownBy(() -> given.withCertificate(own.certificate(), own.key()))
        .isInstanceOf(WeirException.class)
        .hasMessageContaining("cannot be added to an SSLContext");
  }

  /** No request is served on an expired certificate, and none is lost. */
  @Test
  void certificateThatExpires_isReplaced_andNothingFails() throws Exception {
    Instant until = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(4);
    WeirClient client = secured.connect(secured.config(secured.authority.issue("peer", until)));
    assertServes(client);
    secured.authority.issue("peer", true);
    await().until(() -> Instant.now().isAfter(until));

    // Many of these are on the old connection before its first refusal arrives.
    List<CompletableFuture<Found>> asked =
        LongStream.rangeClosed(1, 50)
            .mapToObj(channel -> client.get(new Get(new ChannelId(channel), ID), client.call()))
            .map(CompletionStage::toCompletableFuture)
            .toList();
    while (!asked.stream().allMatch(CompletableFuture::isDone)) {
      secured
          .messages
          .takeUnless(() -> asked.stream().allMatch(CompletableFuture::isDone))
          .ifPresent(served -> served.answer(new Found(Optional.empty())));
    }
    assertThat(asked).allSatisfy(each -> assertThat(each).isCompleted());
  }

  /** Key and certificate do not match between the writes of their two files. */
  @Test
  void halfReplacedFiles_keepThePreviousKeys() throws Exception {
    Path key = directory.resolve("node.key");
    String old = Files.readString(key);
    secured.authority.issue("node", true);
    Files.writeString(key, old);
    assertThatThrownBy(secured.tls::refresh).hasMessageContaining("is not the key of");
    assertServes(secured.connect(secured.config(secured.authority.issue("peer", true))));
  }

  @Test
  void handshake_endsWithinTheTimeOfHello() throws Exception {
    secured.close();
    secured =
        new SecuredServer(Files.createDirectory(directory.resolve("2")), SHORT, SecuredServer.LONG);
    try (Socket silent = new Socket("127.0.0.1", secured.address.port());
        Socket half = new Socket("127.0.0.1", secured.address.port())) {
      half.getOutputStream().write(new byte[] {22, 3, 1, 64, 0, 1});
      for (Socket socket : List.of(silent, half)) {
        socket.setSoTimeout((int) SecuredServer.LONG.dividedBy(2).toMillis());
        assertThat(socket.getInputStream().readAllBytes()).hasSizeLessThan(100);
      }
      await().until(() -> secured.server.acceptor().connections() == 0);
    }
  }

  @Test
  void halfRecord_isCutWhenTheConnectionIsIdle() throws Exception {
    secured.close();
    secured =
        new SecuredServer(Files.createDirectory(directory.resolve("2")), SecuredServer.LONG, SHORT);
    TestCertificateAuthority.Leaf own = secured.authority.issue("peer", true);
    Tls tls =
        Tls.trusting(secured.authority.certificate()).withCertificate(own.certificate(), own.key());
    tls.refresh();
    // On a busy machine, the server can find the connection idle before the record is written.
    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> sendHalfARecordAndAwaitTheCut(tls));
  }

  private void sendHalfARecordAndAwaitTheCut(Tls tls) throws IOException {
    try (Socket plain = new Socket("127.0.0.1", secured.address.port());
        SSLSocket socket =
            (SSLSocket)
                tls.context()
                    .getSocketFactory()
                    .createSocket(plain, "127.0.0.1", secured.address.port(), true)) {
      socket.startHandshake();
      plain.getOutputStream().write(new byte[] {23, 3, 3, 64, 0, 1, 2, 3});
      await().until(() -> secured.server.acceptor().connections() == 0);
    }
  }
}
