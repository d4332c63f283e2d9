package dev.weir.node.chat.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.weir.client.pem.Pem;
import dev.weir.client.tls.Tls;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.database.driver.DatabaseTls;
import dev.weir.node.database.driver.DatabaseTopology;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database that requires TLS and a client certificate. */
@Tag("store")
class EncryptedDatabaseIT {

  private static final String PASSWORD = "changeit";
  private static final Duration SOON = Duration.ofMinutes(2);

  @TempDir private static Path directory;
  private static TestCertificateAuthority authority;
  private static TestCertificateAuthority stranger;
  private static EmbeddedCassandra database;

  private final SettableClock wall = CqlStores.wall();

  @BeforeAll
  static void start() throws Exception {
    authority = new TestCertificateAuthority(directory, "database-ca");
    stranger = new TestCertificateAuthority(directory, "stranger");
    TestCertificateAuthority.Leaf own = authority.issue("database", true);
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry(
        "own",
        Pem.privateKey(own.key()),
        PASSWORD.toCharArray(),
        Pem.certificates(own.certificate()).toArray(Certificate[]::new));
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", Pem.certificates(authority.certificate()).getFirst());
    String options =
        ("{enabled: true, optional: false, require_client_auth: true, store_type: PKCS12, keystore:"
                + " '%s', keystore_password: %s, truststore: '%s', truststore_password: %s}")
            .formatted(store(keys, "keys"), PASSWORD, store(trusted, "trusted"), PASSWORD);
    // The certificates name 127.0.0.1, where Cassandra's default ports may be in use.
    CassandraMember member =
        new CassandraMember("db", "127.0.0.1", freePort(), freePort(), "eu", "r1");
    database =
        EmbeddedCassandra.start(
            new DatabaseSpec("encrypted", List.of(member), directory.resolve("data"))
                .with(
                    DatabaseTuning.DEFAULT
                        .disposable(384)
                        .withYaml("client_encryption_options", options)));
  }

  private static Path store(KeyStore store, String name) throws Exception {
    Path file = directory.resolve(name + ".p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    return file;
  }

  private static int freePort() throws Exception {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @AfterAll
  static void stop() {
    database.close();
  }

  private static StoreSettings settings(String keyspace) {
    InetSocketAddress contact = database.contactPoints().getFirst();
    return CqlStores.settings("127.0.0.1", contact.getPort(), keyspace);
  }

  private static StoreSettings encrypted(String keyspace, Tls tls) {
    tls.refresh();
    return StoreSettings.of(
        settings(keyspace).connection().encryptedBy(new DatabaseTls(tls, true)));
  }

  private static Tls trusting(TestCertificateAuthority some) {
    return Tls.trusting(some.certificate());
  }

  @Test
  void messages_goThroughTls() {
    TestCertificateAuthority.Leaf own = authority.issue("node", true);
    Tls tls = trusting(authority).withCertificate(own.certificate(), own.key());
    try (CqlStore store = CqlStores.open(encrypted("safe", tls), wall, StoreEvents.NONE)) {
      new StoreFixture(store, wall, System::nanoTime).appendSome(3, Duration.ofMinutes(5));
    }
  }

  @Test
  void untrustedDatabase_isRefused_andTheSettingNamed() {
    assertThatThrownBy(() -> open(encrypted("safe", trusting(stranger))))
        .satisfies(is(ErrorCode.CONFIG_INVALID))
        .hasMessageContaining("none of database.tls.authorities signed");
  }

  @Test
  void nodeWithoutTls_isAdvisedToEnableIt() {
    assertThatThrownBy(() -> open(settings("safe")))
        .satisfies(is(ErrorCode.DATABASE_UNREACHABLE))
        .satisfies(
            e -> assertThat(WeirException.of(e).advice()).contains("set database.tls.authorities"));
  }

  @Test
  void nodeWithoutCertificate_isAdvisedToSetOne() {
    assertThatThrownBy(() -> open(encrypted("safe", trusting(authority))))
        .satisfies(
            e -> assertThat(WeirException.of(e).advice()).contains("database.tls.certificate"));
  }

  @Test
  void authoritiesThatAreReplaced_countForNewConnections() throws Exception {
    Path file = Files.copy(stranger.certificate(), directory.resolve("authorities.pem"));
    TestCertificateAuthority.Leaf own = authority.issue("node", true);
    Tls tls = Tls.trusting(file).withCertificate(own.certificate(), own.key());
    StoreSettings settings = encrypted("safe", tls);
    assertThatThrownBy(() -> open(settings)).satisfies(is(ErrorCode.CONFIG_INVALID));
    Files.copy(authority.certificate(), file, StandardCopyOption.REPLACE_EXISTING);
    assertThat(tls.refresh()).isTrue();
    open(settings);
  }

  @Test
  void certificateThatIsRefusedLater_isNamed_untilItIsTrustedAgain() throws Exception {
    Path file = Files.copy(authority.certificate(), directory.resolve("changing.pem"));
    TestCertificateAuthority.Leaf own = authority.issue("node", true);
    Tls tls = Tls.trusting(file).withCertificate(own.certificate(), own.key());
    try (CqlStore store = CqlStores.open(encrypted("safe", tls), wall, StoreEvents.NONE)) {
      DatabaseTopology topology = store.topology();
      assertThat(topology.connectFailure()).isEmpty();
      Files.copy(stranger.certificate(), file, StandardCopyOption.REPLACE_EXISTING);
      tls.refresh();
      database.restart("db");

      await().atMost(SOON).until(() -> topology.tlsFailure().isPresent());
      assertThat(topology.connectFailure().orElseThrow())
          .contains("none of database.tls.authorities signed", "127.0.0.1:");

      Files.copy(authority.certificate(), file, StandardCopyOption.REPLACE_EXISTING);
      tls.refresh();
      await().atMost(SOON).until(() -> topology.connectFailure().isEmpty());
    }
  }

  /** The port accepts connections but does not respond yet. */
  @Test
  void databaseThatSaysNothingYet_isNoErrorOfTheSettings() throws Exception {
    Tls tls = trusting(authority);
    tls.refresh();
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      StoreSettings plain = CqlStores.settings("127.0.0.1", silent.getLocalPort(), "safe");
      StoreSettings settings =
          StoreSettings.of(plain.connection().encryptedBy(new DatabaseTls(tls, true)));
      assertThatThrownBy(() -> open(settings)).satisfies(is(ErrorCode.DATABASE_UNREACHABLE));
    }
  }

  private void open(StoreSettings settings) {
    CqlStores.open(settings, wall, StoreEvents.NONE).close();
  }

  private static Consumer<Throwable> is(ErrorCode code) {
    return e ->
        assertThat(e)
            .isInstanceOfSatisfying(
                WeirException.class, known -> assertThat(known.code()).isEqualTo(code));
  }
}
