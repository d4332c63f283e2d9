package dev.weir.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.test.WeirServer;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the Java of every page for Java 17, and runs the first program. Only this module has all
 * of the snippets' libraries on its class path.
 */
class DocumentSnippetsIT {

  private static final Path HOME = Path.of("../..");
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final Pattern SNIPPET = Pattern.compile("(?s)```java\n(.*?)```");

  /** Surrounds a snippet without imports. A snippet with imports must be a whole file. */
  private static final String FRAGMENT =
      """
      import com.datastax.oss.driver.api.core.*;
      import com.datastax.oss.driver.api.core.cql.*;
      import dev.weir.client.*;
      import dev.weir.client.tls.*;
      import dev.weir.messages.*;
      import io.opentelemetry.api.trace.*;
      import java.net.*;
      import java.nio.file.*;

      abstract class %s {
        abstract void show(Object value);

        void run(WeirClient weir, WeirClient otherWeir, Channel channel, long author, boolean running)
            throws Exception {
      %s}}
      """;

  @TempDir Path directory;

  @Test
  void everySnippet_compiles_andTheFirstProgramRuns() throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--release", "17", "-proc:none", "-cp", CLASS_PATH, "-d", directory.toString()));
    for (Path page : pages()) {
      arguments.addAll(writeSources(page));
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));
    assertThat(status).as(errors.toString(UTF_8)).isZero();

    try (WeirServer server = WeirServer.regions("eu")) {
      Process hello =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  directory + File.pathSeparator + CLASS_PATH,
                  "Hello",
                  server.clientConfig("eu").contacts().get(0).toString())
              .redirectErrorStream(true)
              .start();
      assertThat(new String(hello.getInputStream().readAllBytes(), UTF_8)).contains("hello, world");
      assertThat(hello.waitFor()).isZero();
    }
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> top = Files.list(HOME);
        Stream<Path> docs = Files.walk(HOME.resolve("docs"))) {
      return Stream.concat(top, docs)
          .filter(
              file -> file.toString().endsWith(".md") && !file.toString().contains("node_modules"))
          .toList();
    }
  }

  /** Names each file after its page and line, so that a compiler error leads to the snippet. */
  private List<String> writeSources(Path page) throws IOException {
    String text = Files.readString(page);
    List<String> files = new ArrayList<>();
    for (MatchResult snippet : SNIPPET.matcher(text).results().toList()) {
      long line = text.substring(0, snippet.start(1)).lines().count();
      String name = (HOME.relativize(page) + "_" + line).replaceAll("\\W", "_");
      String code = snippet.group(1);
      String source = code.strip().startsWith("import ") ? code : FRAGMENT.formatted(name, code);
      files.add(Files.writeString(directory.resolve(name + ".java"), source).toString());
    }
    return files;
  }
}
