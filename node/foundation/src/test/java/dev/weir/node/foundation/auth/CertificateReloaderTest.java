package dev.weir.node.foundation.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.tls.Tls;
import dev.weir.messages.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CertificateReloaderTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"node.pem", "node.key", "ca.pem", "issuers.pem"})
  void revocation_countsWithinTwoSeconds_whileAnotherFileIsHalfWritten(String name)
      throws IOException {
    TestCertificateAuthority authority = new TestCertificateAuthority(directory, "ca");
    TestCertificateAuthority.Leaf leaf = authority.issue("node", true);
    Tls tls = Tls.trusting(authority.certificate()).withCertificate(leaf.certificate(), leaf.key());
    tls.refresh();
    Path keys = directory.resolve("issuers.pem");
    TokenIssuer issuer = new TokenIssuer(TestCertificateAuthority.issuer(keys, "Ed25519"));
    Path revoked = Files.createFile(directory.resolve("revoked"));
    ClientAuthenticator authenticator =
        ClientAuthenticator.of(
            new AccessConfig(
                Optional.of(keys),
                new RevocationList(revoked),
                "weir",
                Duration.ZERO,
                Duration.ofDays(1)),
            InstantSource.fixed(Instant.ofEpochSecond(100)));
    Payload stolen = token(issuer, "4711");
    AuthenticatedClient principal = authenticator.authenticate(stolen, Optional.empty());
    try (ManualTimer timer = new ManualTimer()) {
      CertificateReloader.start(new ServerSecurity(Optional.of(tls), authenticator), timer);
      String whole = Files.readString(directory.resolve(name));
      Files.writeString(directory.resolve(name), whole.substring(0, whole.length() / 2));
      timer.passTwoSeconds();
      Files.writeString(revoked, "4711 # stolen\n");
      timer.passTwoSeconds();
    }
    assertThatThrownBy(() -> authenticator.revalidate(principal, stolen, Optional.empty()))
        .hasMessageContaining("revoked");
    assertThat(authenticator.authenticate(token(issuer, "4712"), Optional.empty()).subject())
        .isEqualTo("shop");
  }

  private static Payload token(TokenIssuer issuer, String id) {
    return Payload.of(
        issuer
            .issue(id, "shop", "weir", new Permissions(Set.of(Role.READ), ChannelScope.ALL), 1, 600)
            .getBytes(UTF_8));
  }

  /** Runs, on demand, the tasks that repeat more often than every two seconds. */
  private static final class ManualTimer extends ScheduledThreadPoolExecutor {
    private final List<Runnable> due = new ArrayList<>();

    ManualTimer() {
      super(0);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        Runnable task, long first, long delay, TimeUnit unit) {
      if (unit.toSeconds(Math.max(first, delay)) < 2) {
        due.add(task);
      }
      return schedule(() -> {}, 0, unit);
    }

    void passTwoSeconds() {
      due.forEach(Runnable::run);
    }
  }
}
