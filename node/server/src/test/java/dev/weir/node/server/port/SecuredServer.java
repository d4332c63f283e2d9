package dev.weir.node.server.port;

import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.client.ids.HybridClock;
import dev.weir.client.tls.Tls;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.node.foundation.auth.AccessConfig;
import dev.weir.node.foundation.auth.ChannelScope;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.auth.Permissions;
import dev.weir.node.foundation.auth.RevocationList;
import dev.weir.node.foundation.auth.Role;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import dev.weir.node.foundation.auth.TokenIssuer;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** A TLS server that requires access tokens or certificates, and its clients. */
public final class SecuredServer implements AutoCloseable {

  static final Duration LONG = Duration.ofSeconds(60);

  final FakeMessages messages = new FakeMessages();
  final ServerServices services = FakeServices.of(messages, seenMicros -> MessageId.MIN);
  final Path directory;
  final Path authorities;
  final Path revoked;
  public final TestCertificateAuthority authority;
  final PrivateKey issuer;
  final ClientAuthenticator authenticator;
  final Tls tls;
  final ProtocolServer server;
  public final NodeAddress address;
  private final List<WeirClient> clients = new ArrayList<>();

  /** Starts a server with these HELLO and idle timeouts. */
  public SecuredServer(Path directory, Duration hello, Duration idle) throws IOException {
    this.directory = directory;
    this.authority = new TestCertificateAuthority(directory, "ca");
    this.authorities = Files.copy(authority.certificate(), directory.resolve("authorities.pem"));
    this.revoked = Files.createFile(directory.resolve("revoked"));
    Path keys = directory.resolve("issuers.pem");
    this.issuer = TestCertificateAuthority.issuer(keys, "Ed25519");
    this.authenticator =
        ClientAuthenticator.of(
            new AccessConfig(
                Optional.of(keys),
                new RevocationList(revoked),
                "weir",
                Duration.ZERO,
                Duration.ofDays(1)),
            InstantSource.system());
    TestCertificateAuthority.Leaf own = authority.issue("node", true);
    this.tls = Tls.trusting(authorities).withCertificate(own.certificate(), own.key());
    tls.refresh();
    this.server =
        new ProtocolServer(
            new ConnectionAcceptor(
                new ServerConfig(
                    new NodeAddress("127.0.0.1", 0),
                    100,
                    1_000,
                    hello,
                    LONG,
                    idle,
                    LONG,
                    ServerConfig.Memory.ofProcess()),
                new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
                services,
                authenticator,
                new HybridClock(InstantSource.system()),
                System::nanoTime),
            Optional.of(tls),
            EventLoops.start("weir-server"));
    this.address = server.start();
  }

  /** A client that trusts the node's CA and has no credentials. */
  ClientConfig config() {
    return ClientConfig.of(List.of(address)).withTls(Tls.trusting(authority.certificate()));
  }

  ClientConfig config(Payload token) {
    return config().withCredentials(token);
  }

  /** A client with a certificate. */
  ClientConfig config(TestCertificateAuthority.Leaf own) {
    return config()
        .withTls(
            Tls.trusting(authority.certificate()).withCertificate(own.certificate(), own.key()));
  }

  WeirClient connect(ClientConfig config) {
    WeirClient client = WeirClient.connect(config);
    clients.add(client);
    return client;
  }

  /** A token for channels 0 to 99, valid since a minute ago. */
  public Payload token(String id, Duration left, Role... roles) {
    Instant now = Instant.now();
    String text =
        new TokenIssuer(issuer)
            .issue(
                id,
                "shop",
                "weir",
                new Permissions(EnumSet.copyOf(List.of(roles)), ChannelScope.parse("0..99")),
                now.minusSeconds(60).getEpochSecond(),
                now.plus(left).getEpochSecond());
    return Payload.of(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() {
    clients.forEach(WeirClient::close);
    server.close();
  }
}
