package dev.weir.test.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the Java that the servers need. The tests themselves may run on an older one. */
final class JavaHome {
  private static final String PROPERTY = "weir.test.java.home";
  private static final int NEEDED = 25;
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,3})");

  private JavaHome() {}

  static Path find() {
    String configured = System.getProperty(PROPERTY, "");
    return choose(configured.isBlank() ? usualHomes() : List.of(Path.of(configured)));
  }

  /** Prefers the oldest sufficient version, because Cassandra depends on the JDK's internals. */
  static Path choose(List<Path> homes) {
    return homes.stream()
        .filter(home -> version(home) >= NEEDED)
        .min(Comparator.comparingInt(JavaHome::version))
        .orElseThrow(() ->
            new IllegalStateException(
                "the test servers need Java %d, and found none in %s.".formatted(NEEDED, homes)
                    + " Install it, and name it in JAVA25_HOME or -D%s.".formatted(PROPERTY)
                    + " The tests can stay on their Java version"));
  }

  private static List<Path> usualHomes() {
    List<Path> homes = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
    // GitHub's runners set the last two.
    for (String variable :
        List.of("JAVA25_HOME", "JAVA_HOME", "JAVA_HOME_25_X64", "JAVA_HOME_25_ARM64")) {
      Optional.ofNullable(System.getenv(variable)).map(Path::of).ifPresent(homes::add);
    }
    Path user = Path.of(System.getProperty("user.home"));
    for (String parent : List.of("/usr/lib/jvm", ".sdkman/candidates/java", ".jdks")) {
      homes.addAll(CacheDirectory.list(user.resolve(parent)));
    }
    for (Path jdk : CacheDirectory.list(Path.of("/Library/Java/JavaVirtualMachines"))) {
      homes.add(jdk.resolve("Contents/Home"));
    }
    return homes;
  }

  private static int version(Path home) {
    try {
      Matcher version = VERSION.matcher(Files.readString(home.resolve("release")));
      return version.find() ? Integer.parseInt(version.group(1)) : 0;
    } catch (IOException e) {
      return 0;
    }
  }
}
