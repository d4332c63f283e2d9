package dev.weir.node.copy.state;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Holds one {@link CopyRecord} per region, which changes only by compare-and-set. */
public final class ControlTable {

  static final String NAME = "copy_control";
  static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS copy_control"
          + " (region text PRIMARY KEY, version bigint, record text)";

  private static final int MAX_ATTEMPTS = 10;

  private final StateKeyspace keyspace;
  private final String region;
  private final BiConsumer<Optional<CopyRecord>, CopyRecord> onChange;

  /** Calls {@code onChange} with the old and the new record after each change by this node. */
  public ControlTable(
      StateKeyspace keyspace,
      String region,
      BiConsumer<Optional<CopyRecord>, CopyRecord> onChange) {
    this.keyspace = keyspace;
    this.region = region;
    this.onChange = onChange;
  }

  /** Returns the region's record; empty before its first plan. */
  public Optional<CopyRecord> read() {
    return row().flatMap(ControlTable::record);
  }

  /** Returns the other regions' records, by region. It scans the table, so call it seldom. */
  public Map<String, CopyRecord> readOthers() {
    Map<String, CopyRecord> others = new TreeMap<>();
    if (keyspace.exists() && keyspace.spansDatacenters()) {
      for (Row row : keyspace.run("SELECT region, record FROM copy_control")) {
        record(row).ifPresent(found -> others.put(String.valueOf(row.getString("region")), found));
      }
    }
    others.remove(region);
    return others;
  }

  /** Returns the region whose copy is active, with that copy. */
  public static Optional<Map.Entry<String, CopyRecord>> active(Map<String, CopyRecord> records) {
    return records.entrySet().stream().filter(each -> each.getValue().active()).findFirst();
  }

  private Optional<Row> row() {
    if (!keyspace.exists()) {
      return Optional.empty();
    }
    String cql = "SELECT version, record FROM copy_control WHERE region = ?";
    return Optional.ofNullable(keyspace.run(cql, region).one());
  }

  private static Optional<CopyRecord> record(Row row) {
    return StateKeyspace.document(row, "record", CopyRecord.class);
  }

  /** Changes the record while {@code copy} is active, and returns the present one. */
  public CopyRecord update(UUID copy, UnaryOperator<CopyRecord> change) {
    return replace(found -> {
      CopyRecord record = found.orElseThrow();
      return record.id().equals(copy) && record.active() ? change.apply(record) : record;
    });
  }

  /**
   * Stores what {@code change} makes of the present record, and returns it.
   *
   * @param change runs again when another node was faster
   */
  public CopyRecord replace(Function<Optional<CopyRecord>, CopyRecord> change) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Optional<Row> row = row();
      Optional<CopyRecord> before = row.flatMap(ControlTable::record);
      CopyRecord after = change.apply(before);
      if (before.equals(Optional.of(after))) {
        return after;
      }
      if (compareAndSet(row.map(found -> found.getLong("version")), after)) {
        onChange.accept(before, after);
        return after;
      }
    }
    throw new WeirException(
        ErrorCode.COPY_REFUSED, "other nodes keep changing the copy; repeat the command");
  }

  private boolean compareAndSet(Optional<Long> version, CopyRecord record) {
    return keyspace
        .run(
            "UPDATE copy_control SET version = ?, record = ? WHERE region = ? IF version = ?",
            version.orElse(0L) + 1,
            StateKeyspace.json(record),
            region,
            version.orElse(null))
        .wasApplied();
  }
}
