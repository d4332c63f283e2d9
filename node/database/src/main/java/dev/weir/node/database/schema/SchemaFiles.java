package dev.weir.node.database.schema;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files that define Weir's tables, one for each step of the schema. */
public final class SchemaFiles {
  public static final String FORMAT_STEP = "009-storage-format.cql";

  /** The steps in order. A released step never changes. */
  public static final List<String> STEPS =
      List.of(
          "001-messages.cql",
          "002-worker-leases.cql",
          "003-region-orders.cql",
          "004-imports.cql",
          "005-import-claims.cql",
          "006-channel-names.cql",
          "007-worker-eighths.cql",
          "008-storage-format-2.cql",
          FORMAT_STEP,
          "010-late-writes.cql",
          "011-region-claims.cql",
          "012-statement-rules.cql",
          "013-outage-journal.cql");

  private static final Pattern COMMENT = Pattern.compile("--[^\n]*");

  private SchemaFiles() {}

  /** Returns a step's statements, with a placeholder for each table's id. */
  public static List<String> statementsOf(String step) {
    return Stream.of(COMMENT.matcher(read(step)).replaceAll("").split(";", -1))
        .filter(statement -> !statement.isBlank())
        .toList();
  }

  /** Whether a step creates a table of this name. */
  public static boolean defines(String table) {
    String creation = "CREATE TABLE IF NOT EXISTS %s (".formatted(table);
    return STEPS.stream().anyMatch(step -> read(step).contains(creation));
  }

  public static String read(String name) {
    try (InputStream in = SchemaFiles.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the class path lacks schema/" + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
