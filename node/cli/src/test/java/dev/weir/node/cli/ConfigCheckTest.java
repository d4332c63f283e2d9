package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.foundation.auth.TestCertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigCheckTest {
  private final CommandFixture fixture = new CommandFixture();
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "server, -1, rw-------, expired at 2020-06-01T11:00:00Z",
    "database, -1, rw-------, expired at",
    "server, 48, rw-------, valid only from",
    "server, 1, rw-r--r--, node.key is readable by every user",
    "database, 1, rw-r--r--, node.key is readable by every user"
  })
  void doubtfulFiles_areValid_butNotGood(String section, int hoursLeft, String mode, String warning)
      throws IOException {
    String file = config(section, hoursLeft, mode);
    assertThat(fixture.run("config", "check", file)).isZero();
    assertThat(fixture.out()).contains("with warnings").doesNotContain("good");
    assertThat(fixture.err()).contains("warning: " + section + ".tls.", warning);
    fixture.run("config", "check", file, "-o", "json");
    assertThat(fixture.json().get("warnings").toString()).contains(warning);
  }

  @Test
  void validCertificate_andAKeyOfTheGroup_areGood() throws IOException {
    assertThat(fixture.run("config", "check", config("server", 1, "rw-r-----"))).isZero();
    assertThat(fixture.out()).contains(": good: ");
    assertThat(fixture.err()).isEmpty();
  }

  @Test
  void relativePath_isShownAsItWasResolved() throws IOException {
    fixture.run("config", "check", write("server: {tls: {certificate: a.pem, key: a.key}}"));
    assertThat(fixture.err()).contains(Path.of("a.pem").toAbsolutePath() + " cannot be read");
  }

  @ParameterizedTest
  @ValueSource(strings = {"200000000000000d", "9223372036854775807s", "99999999999999999999ms"})
  void durationThatOverflows_isAnErrorAmongOthers(String duration) throws IOException {
    fixture.run(
        "config",
        "check",
        write("{listen: nowhere, limits: {clock-drift: %s}}".formatted(duration)));
    assertThat(fixture.err()).contains("CONFIG_INVALID: 2 mistakes", duration, "nowhere");
  }

  private String config(String section, int hoursLeft, String mode) throws IOException {
    TestCertificateAuthority.Leaf leaf =
        new TestCertificateAuthority(directory, "ca")
            .issue("node", CommandFixture.NOW.plus(Duration.ofHours(hoursLeft)));
    Files.setPosixFilePermissions(leaf.key(), PosixFilePermissions.fromString(mode));
    return write(
        "%s: {tls: {certificate: %s, authorities: %2$s, key: %3$s}}"
            .formatted(section, leaf.certificate(), leaf.key()));
  }

  private String write(String yaml) throws IOException {
    return Files.writeString(directory.resolve("node.yaml"), yaml).toString();
  }
}
