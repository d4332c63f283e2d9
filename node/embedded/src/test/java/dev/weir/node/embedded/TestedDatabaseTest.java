package dev.weir.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The properties that name the user's database. */
final class TestedDatabaseTest {
  private final Properties properties = new Properties();

  @Test
  void address_isOptional() {
    assertThat(TestedDatabase.ofUser(properties)).isEmpty();
    properties.setProperty("weir.database", "[::1]:9042");
    assertThat(TestedDatabase.ofUser(properties))
        .contains(new TestedDatabase(new NodeAddress("::1", 9042)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "true", "localhost", "localhost:cql", "localhost:99999", "a:1,b:1"})
  void badAddress_namesTheProperty(String text) {
    properties.setProperty("weir.database", text);

    assertThatThrownBy(() -> TestedDatabase.ofUser(properties))
        .hasMessageContainingAll("-Dweir.database: ", "such as");
  }

  @Test
  void login_needsAUserAndAReadableFile(@TempDir Path home) throws IOException {
    properties.setProperty("weir.home", home.toString());
    properties.setProperty("weir.database", "localhost:9042");
    properties.setProperty("weir.database.username", "ann");
    assertThatThrownBy(() -> TestedDatabase.ofUser(properties)).hasMessageContaining("set both");

    properties.setProperty("weir.database.password-file", "secret");
    var login = TestedDatabase.ofUser(properties).orElseThrow().login().orElseThrow();
    assertThatThrownBy(login::password).hasMessageContaining(home.resolve("secret").toString());

    Files.writeString(home.resolve("secret"), "sesame\n");
    assertThat(login.password()).isEqualTo("sesame");
  }
}
