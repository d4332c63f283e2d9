package dev.weir.chaos.cluster;

import dev.weir.node.embedded.DatabaseSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Remembers that a build's nodes have started on a database, so that its schema is complete. The
 * mark lies in each member's directory, and is deleted with it.
 *
 * @param build a file whose name changes with the build
 */
record SchemaMark(DatabaseSpec database, Path build) {

  boolean isSet() {
    try {
      for (Path file : files()) {
        if (!Files.readString(file).equals(text())) {
          return false;
        }
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  void set() {
    try {
      for (Path file : files()) {
        Files.writeString(file, text());
      }
    } catch (IOException _) {
      // Without the mark, the next start is only slower.
    }
  }

  private String text() {
    return build.getFileName() + "\n";
  }

  private List<Path> files() {
    return database.members().stream()
        .map(member -> database.directory().resolve(member.name()).resolve("schema-of"))
        .toList();
  }
}
