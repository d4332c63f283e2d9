package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cli.command.ExitStatus;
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
}
