package dev.weir.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cli.CommandFixture;
import dev.weir.node.cli.command.ExitStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mistakes that {@code weir cql try} finds before it connects. */
class CqlTryCommandTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:x, the address '127.0.0.1:x'",
    "127.0.0.1:0 --listen 9142, --listen '9142'",
    "127.0.0.1:0 --listen 0.0.0.0:0, --set cql.plaintext=true",
    "127.0.0.1:0 -u reader, add --password-file",
    "127.0.0.1:0 --password-file missing, needs --username",
    "127.0.0.1:0 -u reader --password-file missing, --password-file 'missing'",
    "127.0.0.1:0 --tls-ca missing, --tls-ca 'missing'",
    "127.0.0.1:0 --set cql.share=on, use --share",
    "127.0.0.1:0 --set database.keyspace=a, has no effect",
  })
  void mistake_isNamedByItsArgument(String arguments, String words) {
    CommandFixture weir = new CommandFixture();

    assertThat(weir.run(("cql try " + arguments).split(" "))).isEqualTo(ExitStatus.USAGE);
    assertThat(weir.err()).contains(words);
  }
}
