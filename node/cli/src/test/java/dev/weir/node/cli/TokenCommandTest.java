package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Payload;
import dev.weir.node.foundation.auth.AccessConfig;
import dev.weir.node.foundation.auth.AuthenticatedClient;
import dev.weir.node.foundation.auth.ChannelScope;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.auth.Permissions;
import dev.weir.node.foundation.auth.RevocationList;
import dev.weir.node.foundation.auth.Role;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code weir token} and the security options. */
class TokenCommandTest {

  private final CommandFixture weir = new CommandFixture();
  @TempDir private Path directory;
  private Path key;
  private ClientAuthenticator authenticator;

  @BeforeEach
  void makeIssuer() throws IOException {
    Path keys = directory.resolve("issuers.pem");
    PrivateKey secret = TestCertificateAuthority.issuer(keys, "Ed25519");
    key = directory.resolve("issuer.key");
    String encoded = Base64.getMimeEncoder().encodeToString(secret.getEncoded());
    Files.writeString(
        key, "-----BEGIN PRIVATE KEY-----\n" + encoded + "\n-----END PRIVATE KEY-----\n");
    authenticator =
        ClientAuthenticator.of(
            new AccessConfig(
                Optional.of(keys), RevocationList.NONE, "weir", Duration.ZERO, Duration.ofDays(1)),
            InstantSource.fixed(CommandFixture.NOW));
  }

  private AuthenticatedClient admit(String token) {
    return authenticator.authenticate(
        Payload.of(token.strip().getBytes(StandardCharsets.US_ASCII)), Optional.empty());
  }

  @Test
  void token_isTheOnlyOutput_andAdmits() {
    assertThat(weir.run("token", "issue", "--key", key.toString(), "--subject", "api")).isZero();
    AuthenticatedClient principal = admit(weir.out());
    assertThat(principal.subject()).isEqualTo("api");
    assertThat(principal.permissions())
        .isEqualTo(new Permissions(Set.of(Role.READ, Role.WRITE), ChannelScope.ALL));
    assertThat(principal.untilMillis())
        .isEqualTo(CommandFixture.NOW.plusSeconds(3_600).toEpochMilli());
    assertThat(weir.err()).contains("valid until 2020-06-01T13:00:00Z");
  }

  @Test
  void roles_channelsAndTime_areThoseAsked() {
    int status =
        weir.run(
            "token",
            "issue",
            "--key",
            key.toString(),
            "--subject",
            "shop",
            "--role",
            "read,observe",
            "--channels",
            "42,1000..1999",
            "--for",
            "5m",
            "-o",
            "json");
    assertThat(status).isZero();
    assertThat(weir.json().path("channels").stringValue()).isEqualTo("42,1000..1999");
    assertThat(weir.json().path("until").stringValue()).isEqualTo("2020-06-01T12:05:00Z");
    assertThat(admit(weir.json().path("token").stringValue()).permissions())
        .isEqualTo(
            new Permissions(Set.of(Role.READ, Role.OBSERVE), ChannelScope.parse("42,1000..1999")));
  }

  @Test
  void errors_areNamed() {
    String[] good = {"token", "issue", "--key", key.toString(), "--subject", "x"};
    assertThat(weir.run(and(good, "--role", "king"))).isEqualTo(2);
    assertThat(weir.err())
        .contains("unknown role 'king': use read, write, observe, inspect, admin");
    assertThat(weir.run(and(good, "--channels", "#ubuntu"))).isEqualTo(2);
    assertThat(weir.err()).contains("'#ubuntu' is not a channel or an interval");
    assertThat(weir.run("token", "issue", "--key", "/nowhere", "--subject", "x")).isEqualTo(1);
    assertThat(weir.err()).contains("FILE_UNREADABLE");
  }

  private static String[] and(String[] some, String option, String value) {
    String[] all = Arrays.copyOf(some, some.length + 2);
    all[some.length] = option;
    all[some.length + 1] = value;
    return all;
  }

  @Test
  void credentials_comeFromOptionsOrEnvironment() throws IOException {
    Path token = Files.writeString(directory.resolve("my.token"), "abc\n");
    assertThat(weir.run("history", "42")).isZero();
    assertThat(weir.security.tls()).isEmpty();
    assertThat(weir.run("history", "42", "--tls-ca", "ca.pem", "--token-file", token.toString()))
        .isZero();
    assertThat(weir.security.tls()).isPresent();
    assertThat(weir.security.credentials().get())
        .isEqualTo(Payload.of((byte) 'a', (byte) 'b', (byte) 'c'));
    weir.environment.put("WEIR_TOKEN_FILE", token.toString());
    assertThat(weir.run("history", "42")).isEqualTo(2);
    assertThat(weir.err()).contains("add --tls-ca");
    weir.environment.put("WEIR_TLS_CA", "ca.pem");
    assertThat(weir.run("history", "42")).isZero();
    assertThat(weir.security.credentials().get().size()).isEqualTo(3);
  }
}
