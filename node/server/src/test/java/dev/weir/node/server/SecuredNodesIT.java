package dev.weir.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.client.tls.Tls;
import dev.weir.client.transport.Ground;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.node.TestAddresses;
import dev.weir.node.foundation.auth.ChannelScope;
import dev.weir.node.foundation.auth.Permissions;
import dev.weir.node.foundation.auth.Role;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import dev.weir.node.foundation.auth.TokenIssuer;
import dev.weir.node.server.admin.AdminJson;
import dev.weir.node.server.admin.NodeView;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.topology.ChannelId;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes authenticate each other by certificates, and their clients by access tokens. */
@Tag("store")
class SecuredNodesIT {

  /** Outside the ports of other tests and the ephemeral range. */
  private static final int PORT = TestAddresses.basePort();

  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(Node::close);
  }

  @Test
  void requests_areForwarded_fromAnyNode() throws Exception {
    TestCertificateAuthority authority = new TestCertificateAuthority(directory, "ca");
    PrivateKey issuer =
        TestCertificateAuthority.issuer(directory.resolve("issuers.pem"), "Ed25519");
    nodes.add(Node.start(config(authority, 1)));
    nodes.add(Node.start(config(authority, 2)));
    Node first = nodes.getFirst();
    String admin = token(issuer, Role.ADMIN);
    Tls tls = Tls.trusting(authority.certificate());
    await()
        .atMost(SOON)
        .until(() ->
            AdminJson.read(get(tls, first, "/status", admin).body(), NodeView.class)
                    .members()
                    .stream()
                    .filter(member -> member.owned() > 0)
                    .count()
                == 2);
    assertThat(get(tls, first, "/status", token(issuer, Role.READ)).statusCode()).isEqualTo(403);
    assertThat(get(tls, first, "/metrics", "").statusCode()).isEqualTo(401);
    assertThat(get(tls, first, "/readyz", "").statusCode()).isEqualTo(200);
    ClientConfig config =
        ClientConfig.of(first.address().toString())
            .withTls(tls)
            .withCredentials(
                Payload.of(token(issuer, Role.READ).getBytes(StandardCharsets.US_ASCII)));
    await()
        .atMost(SOON)
        .until(() -> {
          // These requests go to the first connection, before the client has a range table.
          try (WeirClient client = WeirClient.on(config, Ground.machine())) {
            List<CompletableFuture<Found>> asked = new ArrayList<>();
            for (int channel = 0; channel < 50; channel++) {
              Get get = new Get(new ChannelId(channel), MessageId.floor(1_500_000_000_000L));
              asked.add(client.get(get, client.call()).toCompletableFuture());
            }
            for (CompletableFuture<Found> each : asked) {
              assertThat(each.get().message()).isEmpty();
            }
          }
          return new String(get(tls, first, "/metrics", admin).body(), StandardCharsets.UTF_8)
              .lines()
              .anyMatch(line ->
                  line.startsWith("weir_route_requests_total{way=\"sent_on\",")
                      && !line.endsWith(" 0.0"));
        });
  }

  private static String token(PrivateKey issuer, Role role) {
    long now = Instant.now().getEpochSecond();
    return new TokenIssuer(issuer)
        .issue(
            "1", "test", "weir", new Permissions(Set.of(role), ChannelScope.ALL), now, now + 600);
  }

  private NodeConfig config(TestCertificateAuthority authority, int number) {
    TestCertificateAuthority.Leaf own = authority.issue("eu-" + number, true);
    Map<String, String> flags = new HashMap<>();
    flags.put("id", "eu-" + number);
    flags.put("server.tls.certificate", own.certificate().toString());
    flags.put("server.tls.key", own.key().toString());
    flags.put("server.tls.authorities", authority.certificate().toString());
    flags.put("auth.keys", directory.resolve("issuers.pem").toString());
    flags.put("cluster.discovery", "static");
    flags.put("cluster.listen", "127.0.0.1:" + (PORT + number));
    flags.put("cluster.members", "127.0.0.1:%d,127.0.0.1:%d".formatted(PORT + 1, PORT + 2));
    flags.put("cluster.hold-down", "0s");
    return SharedDatabaseNode.config("secured_it", flags);
  }

  private static HttpResponse<byte[]> get(Tls tls, Node node, String path, String token)
      throws Exception {
    tls.refresh();
    try (HttpClient http = HttpClient.newBuilder().sslContext(tls.context()).build()) {
      URI uri = URI.create("https://" + node.adminAddress() + path);
      HttpRequest request =
          HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token).build();
      return http.send(request, HttpResponse.BodyHandlers.ofByteArray());
    }
  }
}
