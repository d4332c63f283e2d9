package dev.weir.node.proxy;

import static dev.weir.node.proxy.TestEndpoint.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.AuthResponse;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.response.Authenticate;
import com.datastax.oss.protocol.internal.response.Error;
import dev.weir.node.embedded.SharedCassandra;
import dev.weir.node.proxy.protocol.Frame;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What a driver's handshake costs the database, and when the endpoint refuses it. */
class HandshakeIT {
  private static final String READ = "SELECT key FROM local";

  /** The shared database then asks for credentials, and accepts any. */
  private static void askForLogins(TestEndpoint weir, String authenticator) {
    weir.relay.replace(opcode ->
        opcode == Opcode.READY
            ? Optional.of(new Authenticate("org.apache.cassandra.auth." + authenticator))
            : Optional.empty());
  }

  private static Frame logIn(RawDriver driver) throws IOException {
    Frame answer = driver.call(new Startup());
    return answer.opcode() == Opcode.AUTHENTICATE
        ? driver.call(new AuthResponse(UTF_8.encode("\0job\0secret")))
        : answer;
  }

  private static TestEndpoint withCertificate(Map<String, String> settings) throws IOException {
    return new TestEndpoint(SharedCassandra.get().contactPoint(), settings, true);
  }

  @Test
  void shortSessions_costOneLoginEach_andThePoolClosesAMinuteLater() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      askForLogins(weir, "PasswordAuthenticator");
      var logins = new AtomicInteger();
      weir.relay.intercept((request, _) -> {
        logins.addAndGet(request.opcode() == Opcode.AUTH_RESPONSE ? 1 : 0);
        return false;
      });

      for (int session = 0; session < 8; session++) {
        try (RawDriver driver = weir.open()) {
          logIn(driver);
          driver.query("USE system");
          driver.query(READ);
        }
        eventually(() -> weir.metric("connections") == 0);
      }

      assertThat(logins).hasValue(8);
      assertThat(weir.metric("database.connections")).as("kept for the next session").isPositive();
      weir.pass(Duration.ofSeconds(61));
      eventually(() -> weir.metric("database.connections") == 0);
    }
  }

  @Test
  void roleOfTheNodesCertificate_isLentOnlyOnRequest() throws IOException {
    try (var weir = withCertificate(Map.of())) {
      assertThat(logIn(weir.open()).opcode())
          .as("a database without roles")
          .isEqualTo(Opcode.READY);
      weir.relay.answer(
          "LIST ROLES", com.datastax.oss.protocol.internal.response.result.Void.INSTANCE);
      assertThat(logIn(weir.open()).errorText()).contains("set cql.lend-certificate-role");
      askForLogins(weir, "MutualTlsWithPasswordFallbackAuthenticator");
      RawDriver refused = weir.open();
      assertThat(logIn(refused).errorText()).contains("set cql.lend-certificate-role");
      refused.awaitClosed();
    }
    try (var weir = withCertificate(Map.of("cql.lend-certificate-role", "true"))) {
      askForLogins(weir, "MutualTlsAuthenticator");
      assertThat(logIn(weir.open()).opcode()).isEqualTo(Opcode.AUTH_SUCCESS);
    }
  }

  @Test
  void loginThatTheDatabaseHasNotJudged_closesPythonsConnection_andFailsOthers()
      throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      askForLogins(weir, "PasswordAuthenticator");
      weir.relay.answer("secret", new Error(ErrorCode.OVERLOADED, "too many logins"));
      assertThat(logIn(weir.open()).errorCode()).isEqualTo(ErrorCode.OVERLOADED);

      RawDriver python = weir.open();
      python.call(new Startup(Map.of("DRIVER_NAME", "DataStax Python Driver")));
      python.send(1, new AuthResponse(UTF_8.encode("\0job\0secret")));

      python.awaitClosed();
    }
  }

  @Test
  void betaFlag_isIgnoredInVersion4() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.open();
      driver.send(
          RawDriver.bytes(
              1, new Frame(4, 0x10, 0, Opcode.STARTUP, RawDriver.frame(new Startup()).body())));

      assertThat(driver.receive().opcode()).isEqualTo(Opcode.READY);
    }
  }
}
