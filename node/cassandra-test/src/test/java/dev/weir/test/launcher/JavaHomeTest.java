package dev.weir.test.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the choice among installed JDKs. */
final class JavaHomeTest {
  @TempDir private Path jdks;

  @Test
  void oldestSufficientJava_wins() throws IOException {
    Path wanted = jdk("25.0.1");
    assertThat(JavaHome.choose(List.of(jdks, jdk("17.0.15"), jdk("26"), wanted))).isEqualTo(wanted);
  }

  @Test
  void onlyOlderJava_saysWhereItLookedAndWhatToSet() throws IOException {
    Path old = jdk("21.0.2");
    assertThatThrownBy(() -> JavaHome.choose(List.of(old)))
        .hasMessageContainingAll("need Java 25", old.toString(), "JAVA25_HOME");
  }

  private Path jdk(String version) throws IOException {
    Path home = Files.createDirectory(jdks.resolve(version));
    Files.writeString(home.resolve("release"), "OS=\"any\"\nJAVA_VERSION=\"" + version + "\"\n");
    return home;
  }
}
