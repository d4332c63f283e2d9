package dev.weir.node.foundation.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.Body;
import dev.weir.messages.Channels;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.FindUsedChannels;
import dev.weir.messages.Get;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verification of valid access tokens and of each kind of invalid one. */
class AccessTokenTest {

  private static final long NOW = Instant.parse("2026-01-01T00:00:00Z").getEpochSecond();
  private static final Permissions READER =
      new Permissions(EnumSet.of(Role.READ), ChannelScope.parse("42,1000..1999"));

  @TempDir private Path directory;
  private final AtomicLong seconds = new AtomicLong(NOW);
  private Path keys;
  private Path revoked;
  private PrivateKey key;
  private ClientAuthenticator authenticator;

  @BeforeEach
  void open() throws IOException {
    keys = directory.resolve("issuers.pem");
    revoked = Files.createFile(directory.resolve("revoked"));
    key = TestCertificateAuthority.issuer(keys, "Ed25519");
    authenticator = authenticator();
  }

  private ClientAuthenticator authenticator() {
    return ClientAuthenticator.of(
        new AccessConfig(
            Optional.of(keys),
            new RevocationList(revoked),
            "weir",
            Duration.ofSeconds(10),
            Duration.ofDays(1)),
        () -> Instant.ofEpochSecond(seconds.get()));
  }

  private static String issue(PrivateKey by, String audience, long from, long until) {
    return new TokenIssuer(by).issue("id-1", "shop", audience, READER, from, until);
  }

  private String good() {
    return issue(key, "weir", NOW, NOW + 60);
  }

  private AuthenticatedClient admit(String token) {
    return authenticator.authenticate(payload(token), Optional.empty());
  }

  private static Payload payload(String token) {
    return Payload.of(token.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void assertRefused(String token, String why) {
    assertThatThrownBy(() -> admit(token))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED))
        .hasMessageContaining(why);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ed25519", "EC"})
  void validToken_grantsItsRights(String algorithm) {
    key = TestCertificateAuthority.issuer(keys, algorithm);
    authenticator.refresh();
    AuthenticatedClient principal = admit(good());
    assertThat(principal.subject()).isEqualTo("shop");
    assertThat(principal.permissions()).isEqualTo(READER);
  }

  /** {@code weir token issue} of that commit has issued these. The secret lacks its private key. */
  @ParameterizedTest
  @ValueSource(strings = {"4450b9e4-ed25519", "4450b9e4-p256", "4450b9e4-secret"})
  void tokenOfAnOlderBuild_staysValid(String name) throws IOException {
    Files.writeString(keys, resource(name + ".pem"));
    authenticator.refresh();
    seconds.set(Instant.parse("2027-01-03T17:00:00Z").getEpochSecond());
    AuthenticatedClient principal = admit(resource(name + ".jwt").strip());
    assertThat(principal.subject()).isEqualTo("zoë/\"shop\"");
    assertThat(principal.permissions()).isEqualTo(READER);
  }

  @Test
  void tokenOfAnotherService_mayHaveOneStringOrAList() throws Exception {
    String claims =
        """
        {"aud": ["billing", "weir"], "exp": %d, "roles": "read", "channels": "42,1000..1999",
         "iss": {"any": null}}
        """;
    assertThat(admit(signed(claims.formatted(NOW))).permissions()).isEqualTo(READER);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"aud": "weir"}                                    | has no exp
          {"aud": "weir", "exp": "1767225600"}               | has no exp
          {"aud": "weir", "exp": 1e30}                       | has no exp
          {"aud": "weir", "exp": 1767225600, "jti": 7}       | jti that is not a string
          {"aud": "weir", "exp": 1767225600, "roles": [null]} | roles that is not a string
          {"aud": "other", "aud": "weir", "exp": 1767225600} | not a JSON Web Token
          {"aud": "weir", "exp": 1767225600} {}              | not a JSON Web Token
          ["weir"]                                           | not a JSON Web Token
          """)
  void signedToken_withMalformedClaims_isRefused(String claims, String why) throws Exception {
    assertRefused(signed(claims), why);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ed25519", "EC"})
  void malformedHeaderOrSignature_isRefused(String algorithm) {
    key = TestCertificateAuthority.issuer(keys, algorithm);
    authenticator.refresh();
    String good = good();
    String rest = good.substring(good.indexOf('.'));
    String nested = "{\"alg\":" + "[".repeat(1_000) + "]".repeat(1_000) + "}";
    for (String header : List.of("{}", "7", "null", "{\"alg\":7}", "{\"alg\":\"\\u\"}", nested)) {
      assertRefused(encoded(header) + rest, "the access token");
    }
    int signatureAt = good.lastIndexOf('.') + 1;
    for (int length = 0; signatureAt + length < good.length(); length++) {
      assertRefused(good.substring(0, signatureAt + length), "not signed");
      assertRefused(good.substring(0, signatureAt) + "A".repeat(length + 1), "not signed");
    }
    assertRefused(good + "!", "not a JSON Web Token");
    assertRefused(good + ".a.b", "not a JSON Web Token");
  }

  @Test
  void time_isKept_withSomeLeeway() {
    assertRefused(issue(key, "weir", NOW - 60, NOW - 11), "expired at 2025-12-31T23:59:49Z");
    admit(issue(key, "weir", NOW - 60, NOW - 9));
    assertRefused(issue(key, "weir", NOW + 11, NOW + 60), "is not valid before");
    admit(issue(key, "weir", NOW + 9, NOW + 60));
    assertRefused(issue(key, "weir", NOW, NOW + 86_411), "auth.longest-life");
  }

  @Test
  void foreignTokens_areRefused() {
    PrivateKey stranger =
        TestCertificateAuthority.issuer(directory.resolve("stranger.pem"), "Ed25519");
    assertRefused(issue(stranger, "weir", NOW, NOW + 60), "not signed by a known issuer");
    assertRefused(issue(key, "billing", NOW, NOW + 60), "not issued for 'weir'");
    assertRefused("", "is required");
    assertRefused("a.b", "not a JSON Web Token");
    assertRefused("x".repeat(3_073), "not a JSON Web Token");
  }

  @Test
  void declaredAlgorithm_isNotTrusted() {
    String[] parts = good().split("\\.");
    assertRefused(
        encoded("{\"alg\":\"none\"}") + "." + parts[1] + ".", "not signed by a known issuer");
    assertRefused(
        encoded("{\"alg\":\"HS256\"}") + "." + parts[1] + "." + parts[2],
        "not signed by a known issuer");
    assertRefused(
        encoded("{\"alg\":\"EdDSA\",\"crit\":[\"x\"]}") + "." + parts[1] + "." + parts[2],
        "extensions");
  }

  @Test
  void nullClaim_andTextAfterThePadding_areRefused() throws Exception {
    for (String claim : List.of("jti", "nbf")) {
      assertRefused(
          signed("{\"aud\": \"weir\", \"exp\": %d, \"%s\": null}".formatted(NOW, claim)), claim);
    }
    assertRefused(good() + "=more", "not a JSON Web Token");
  }

  /** Changing any single character invalidates the token. */
  @Test
  void changed_isRefused() {
    String good = good();
    int end = good.lastIndexOf('.');
    for (int i = 0; i < end; i++) {
      char other = good.charAt(i) == 'A' ? 'B' : 'A';
      String bad = good.substring(0, i) + other + good.substring(i + 1);
      assertThatThrownBy(() -> admit(bad)).as(bad).isInstanceOf(WeirException.class);
    }
  }

  @Test
  void revocation_endsExistingGrants() throws IOException {
    Payload token = payload(good());
    AuthenticatedClient principal = authenticator.authenticate(token, Optional.empty());
    assertThat(authenticator.revalidate(principal, token, Optional.empty())).isSameAs(principal);
    Files.writeString(revoked, "# stolen\nid-1\n", StandardOpenOption.APPEND);
    authenticator.refresh();
    assertThatThrownBy(() -> authenticator.revalidate(principal, token, Optional.empty()))
        .hasMessageContaining("revoked");
    Files.writeString(revoked, "shop\n");
    authenticator.refresh();
    assertRefused(good(), "revoked");
  }

  @Test
  void revocation_counts_whileTheKeysAreHalfWritten() throws IOException {
    String whole = Files.readString(keys);
    Files.writeString(keys, whole.substring(0, whole.length() / 2));
    Files.writeString(revoked, "id-1\n");
    assertThatThrownBy(authenticator::refresh).hasMessageContaining(keys.toString());
    assertRefused(good(), "revoked");
  }

  @Test
  void keys_areReplaced_oneBesideTheOther() throws IOException {
    Payload old = payload(good());
    AuthenticatedClient principal = authenticator.authenticate(old, Optional.empty());
    String before = Files.readString(keys);
    PrivateKey next = TestCertificateAuthority.issuer(keys, "EC");
    Files.writeString(keys, before, StandardOpenOption.APPEND);
    authenticator.refresh();
    AuthenticatedClient renewed = authenticator.revalidate(principal, old, Optional.empty());
    assertThat(renewed.permissions()).isEqualTo(principal.permissions());
    admit(issue(next, "weir", NOW, NOW + 60));
    TestCertificateAuthority.issuer(keys, "EC");
    authenticator.refresh();
    assertThatThrownBy(() -> authenticator.revalidate(renewed, old, Optional.empty()))
        .hasMessageContaining("not signed by a known issuer");
  }

  @Test
  void badFile_keepsThePreviousState() throws IOException {
    Files.writeString(keys, "half a fi");
    assertThatThrownBy(authenticator::refresh)
        .hasMessageContaining("holds no -----BEGIN PUBLIC KEY-----");
    admit(good());
  }

  @Test
  void grant_expiresWithTheToken() {
    Payload token = payload(good());
    AuthenticatedClient principal = authenticator.authenticate(token, Optional.empty());
    seconds.addAndGet(70);
    authenticator.revalidate(principal, token, Optional.empty());
    seconds.incrementAndGet();
    assertThatThrownBy(() -> authenticator.revalidate(principal, token, Optional.empty()))
        .hasMessageContaining("expired");
  }

  @Test
  void rights_areOfRolesAndChannels() {
    MessageId id = MessageId.floor(1_500_000_000_000L);
    assertThat(READER.missingFor(new Get(new ChannelId(42), id))).isEmpty();
    assertThat(READER.missingFor(new Get(new ChannelId(1_999), id))).isEmpty();
    assertThat(READER.missingFor(new Get(new ChannelId(2_000), id))).contains("channel 2000");
    assertThat(READER.missingFor(new Channels(Optional.empty(), 1))).contains("all channels");
    ChannelId own = new ChannelId(42);
    ChannelId other = new ChannelId(2_000);
    assertThat(READER.missingFor(new GetChannelNames(List.of(own)))).isEmpty();
    assertThat(READER.missingFor(new GetChannelNames(List.of(own, other))))
        .contains("channel 2000");
    assertThat(READER.missingFor(new FindUsedChannels(List.of(own, other))))
        .contains("channel 2000");
    List<Message> one = List.of(Message.created(id, 7, Body.of("a")));
    var batches = new AppendBatches(List.of(new AppendAll(own, one), new AppendAll(other, one)));
    assertThat(READER.missingFor(batches)).contains("the role write");
    assertThat(new Permissions(Set.of(Role.WRITE), READER.channels()).missingFor(batches))
        .contains("channel 2000");
    NameChannels naming = new NameChannels(Map.of(own, "a", other, "b"));
    assertThat(READER.missingFor(naming)).contains("the role write");
    assertThat(new Permissions(Set.of(Role.WRITE), READER.channels()).missingFor(naming))
        .contains("channel 2000");
    assertThat(READER.missingFor(Role.WRITE)).contains("the role write");
    Permissions noRoles = new Permissions(Set.of(), ChannelScope.ALL);
    assertThat(noRoles.missingFor(new Get(new ChannelId(42), id))).contains("the role read");
  }

  /** Signs with the JDK alone. */
  private String signed(String claims) throws GeneralSecurityException {
    String text = encoded("{\"typ\":\"JWT\",\"alg\":\"EdDSA\"}") + "." + encoded(claims);
    Signature signature = Signature.getInstance("Ed25519");
    signature.initSign(key);
    signature.update(text.getBytes(StandardCharsets.US_ASCII));
    return text + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign());
  }

  private static String resource(String name) throws IOException {
    try (InputStream file = AccessTokenTest.class.getResourceAsStream(name)) {
      return new String(file.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  private static String encoded(String json) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }
}
