package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mistakes that {@code weir proxy} finds before it connects. */
class ProxyCommandTest {
  @ParameterizedTest
  @CsvSource({
    "--plaintext, name a database node",
    "127.0.0.1:0 --listen a:b, --listen 'a:b'",
    "127.0.0.1:0 --listen 192.0.2.1, add --plaintext",
    "127.0.0.1:0 --listen 192.0.2.1 --join 192.0.2.2 --plaintext, weir secret create",
    "127.0.0.1:0 --join 192.0.2.2, --join needs --listen",
    "127.0.0.1:0 -u app, add --password-file",
    "127.0.0.1:0 -u app --password-file absent, no such file",
  })
  void mistake_isNamedOnceByItsOption(String arguments, String words) {
    CommandFixture weir = new CommandFixture();

    assertThat(weir.run(("proxy " + arguments).split(" "))).isEqualTo(ExitStatus.USAGE);
    assertThat(weir.err()).containsOnlyOnce(words);
  }

  @Test
  void driversTls_doesNotEndAtTheProxy(@TempDir Path directory) {
    var own = new TestCertificateAuthority(directory, "ca").issue("proxy", true);
    CommandFixture weir = new CommandFixture();

    int status =
        weir.run(
            "proxy",
            "192.0.2.1",
            // A second mistake keeps the proxy from connecting, whatever the first one does.
            "--set=drain.timeout=never",
            "--set=cql.tls.certificate=" + own.certificate(),
            "--set=cql.tls.key=" + own.key());

    assertThat(status).isEqualTo(ExitStatus.USAGE);
    assertThat(weir.err()).contains("with --tls-ca", "add --set database.plaintext=true");
  }
}
