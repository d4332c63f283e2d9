package dev.weir.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.weir.client.Channel;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.WeirException;
import dev.weir.test.launcher.CacheDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the server in memory, and its life cycle. */
final class InMemoryServerIT extends ServerContract {
  @RegisterExtension static WeirServer weir = WeirServer.regions("eu", "us");

  @Override
  WeirServer weir() {
    return weir;
  }

  @Test
  void closedServer_startsAgainEmpty_forTheSameClient() {
    WeirServer own = WeirServer.regions("eu");
    ClientConfig config = own.clientConfig("eu");
    try (WeirClient cached = WeirClient.connect(config)) {
      cached.channel(4).append(7, "discarded");
      assertThat(texts(weir.client("eu").channel(4))).isEmpty();

      own.close();
      assertRefused(config.contacts().get(0).port());
      own.start();

      assertThat(texts(cached.channel(4))).isEmpty();
    } finally {
      own.close();
    }
  }

  @Test
  void settings_reachTheNodes() {
    assertThatThrownBy(weir.withSetting("limits.content-byte", "4")::start)
        .hasMessageContaining("limits.content-byte");
    try (WeirServer strict = weir.withSetting("limits.content-bytes", "4")) {
      Channel channel = strict.client("eu").channel(1);
      channel.append(7, "four");
      assertThatThrownBy(() -> channel.append(7, "seven")).isInstanceOf(WeirException.class);
    }
  }

  @Test
  void testJvm_needsNoLibraryOfTheNode_andItsDeathEndsTheNodes() throws IOException {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry ->
                new File(entry)
                    .getName()
                    .matches("test-classes|junit-.*|weir-(?!node|copy|foundation|store).*"))
            .collect(Collectors.joining(File.pathSeparator));
    Path java = oldestJava();
    var builder =
        new ProcessBuilder(
            java.toString(),
            "-Dweir.test.cache=" + CacheDirectory.located().root(),
            "-cp",
            classPath,
            UserProgram.class.getName());
    builder.environment().put("JAVA25_HOME", System.getProperty("java.home"));
    builder.environment().put("JDK_JAVA_OPTIONS", "-XX:+UseG1GC");
    Process user = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    ProcessHandle host;
    try {
      assertThat(user.inputReader(UTF_8).lines().anyMatch("appended"::equals)).isTrue();
      host = user.children().findFirst().orElseThrow();
    } finally {
      user.destroyForcibly();
    }
    // An exited orphan counts as alive until init reaps it, but has no command.
    await().atMost(Duration.ofMinutes(2)).until(() -> host.info().command().isEmpty());
  }

  static final class UserProgram {
    public static void main(String[] arguments) throws IOException {
      WeirServer.regions("eu").client("eu").channel(1).append(7, "hello");
      System.out.println("appended");
      System.in.readAllBytes();
    }
  }

  @Nested
  final class InstanceField {
    @RegisterExtension final WeirServer perTest = WeirServer.regions("eu");
    private static int port;

    @Test
    void servesOneTest() {
      port = perTest.clientConfig("eu").contacts().get(0).port();
      weir.client("eu").channel(5).append(7, "kept");
    }

    @AfterAll
    static void onlyTheStaticServerStillRuns() {
      assertRefused(port);
      assertThat(texts(weir.client("eu").channel(5))).containsExactly("kept");
    }
  }

  /** Returns a Java 17 if the machine has one, and otherwise this process's Java. */
  private static Path oldestJava() {
    File[] installed =
        new File("/usr/lib/jvm").listFiles((directory, name) -> name.contains("-17"));
    return Stream.concat(
            Stream.ofNullable(System.getenv("JAVA17_HOME")),
            Stream.ofNullable(installed).flatMap(Stream::of).map(File::getPath))
        .map(home -> Path.of(home, "bin", "java"))
        .filter(Files::exists)
        .findFirst()
        .orElse(Path.of(System.getProperty("java.home"), "bin", "java"));
  }
}
