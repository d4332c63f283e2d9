package dev.weir.node.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The files of one node (member) of the embedded Cassandra: {@code data} outlives runs, {@code
 * conf} is written at each start, {@code logs} is bounded.
 */
record MemberDirectory(Path root) {
  /** Enough for an error with a few stack traces after it. */
  private static final int ERROR_LINES = 200;

  Path data() {
    return root.resolve("data");
  }

  /** Whether a member has saved its identity and its peers here. */
  boolean hasRun() {
    return Files.isDirectory(data().resolve("tables/system"));
  }

  Path conf(String file) {
    return root.resolve("conf").resolve(file);
  }

  Path logs() {
    return root.resolve("logs");
  }

  /** Held by the process that works in this directory; see {@link DirectoryLock}. */
  Path lock() {
    return root.resolve("lock");
  }

  /** Cassandra's log. */
  Path log() {
    return logs().resolve("system.log");
  }

  /** The standard error of the latest run. */
  Path errors() {
    return logs().resolve("stderr.log");
  }

  /** Writes the member's configuration files, replacing earlier ones. */
  void configure(DatabaseSpec spec, CassandraMember member) {
    try {
      Files.createDirectories(root.resolve("conf"));
      Files.createDirectories(logs());
      Files.createDirectories(data());
      Files.writeString(conf("cassandra.yaml"), CassandraYaml.render(spec, member, data()));
      Files.writeString(
          conf("cassandra-rackdc.properties"),
          "dc=%s%nrack=%s%n".formatted(member.dataCenter(), member.rack()));
      Files.writeString(conf("logback.xml"), CassandraYaml.resource("logback.xml"));
    } catch (IOException e) {
      throw new DatabaseException(
          Reason.SYSTEM_REFUSED, "cannot write the database's files in " + root, e);
    }
  }

  /** Returns the last lines of the log and of standard error. */
  String logTail(int lines) {
    return "%s%n%s".formatted(tail(log(), lines), tail(errors(), lines)).strip();
  }

  /** Returns the last error or exception at the end of the log and of standard error. */
  Optional<String> lastError() {
    return logTail(ERROR_LINES)
        .lines()
        .filter(line -> line.matches("(ERROR |Caused by: |[\\w.$]*(Error|Exception)\\b).*"))
        .reduce((_, later) -> later);
  }

  private static String tail(Path file, int lines) {
    if (!Files.exists(file)) {
      return "";
    }
    try {
      // Bounded by the log's rolling size.
      List<String> all = new String(Files.readAllBytes(file), UTF_8).lines().toList();
      return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    } catch (IOException e) {
      return "(" + file + " cannot be read: " + e.getMessage() + ")";
    }
  }
}
