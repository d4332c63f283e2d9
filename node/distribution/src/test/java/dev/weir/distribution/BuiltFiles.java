package dev.weir.distribution;

import java.nio.file.Path;

/** The files that {@code -Ddist} builds. */
final class BuiltFiles {
  static final String VERSION = System.getProperty("weir.version");
  static final Path TARGET = Path.of("target").toAbsolutePath();
  static final Path ARCHIVE = TARGET.resolve("weir-" + VERSION + ".tar.gz");
  static final Path CASSANDRA = TARGET.resolve("weir-" + VERSION + "-cassandra.tar.gz");
  static final Path IMAGE = TARGET.resolve("weir-" + VERSION + "-image.tar");

  private BuiltFiles() {}

  static Path deb(String name) {
    String architecture =
        name.equals("weir-runtime") ? Command.of("dpkg", "--print-architecture").run() : "all";
    return TARGET.resolve(
        "%s_%s_%s.deb".formatted(name, VERSION.replace("-SNAPSHOT", "~snapshot"), architecture));
  }
}
