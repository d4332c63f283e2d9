package dev.weir.node.operations.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.admin.http.HttpAnswer;
import java.net.URI;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests what can be said about the page's files without a browser. */
class ConsoleFilesTest {

  private static final Pattern REFERENCE =
      Pattern.compile("(?m)(?:href=\"|src=\"|^import .* from ')([^\"']+)");

  private final Map<String, HttpAnswer> files = ConsoleFiles.read();

  @Test
  void theFilesServed_areThoseThatThePageNames() {
    Set<String> named = new HashSet<>(Set.of("/"));
    files.forEach((path, file) ->
        REFERENCE
            .matcher(new String(file.body(), UTF_8))
            .results()
            .forEach(match -> named.add(URI.create(path).resolve(match.group(1)).toString())));
    assertThat(files.keySet()).containsExactlyInAnyOrderElementsOf(named);
  }

  @Test
  void noFile_turnsTextIntoMarkup_andThePolicyForbidsIt() {
    assertThat(files.values())
        .allSatisfy(file -> {
          assertThat(new String(file.body(), UTF_8))
              .doesNotContain("innerHTML", "outerHTML", "insertAdjacentHTML", "document.write");
          assertThat(file.headers().get("Content-Security-Policy"))
              .startsWith("default-src 'none'")
              .contains("require-trusted-types-for 'script'")
              .doesNotContain("unsafe", "*", "http");
        });
  }
}
