package dev.weir.node.copy.state;

import com.datastax.oss.driver.api.core.cql.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Holds each node's log of the keys whose writes it could not mirror to the copy's target. A row
 * has many keys, so a failed target costs the source few writes. A row's position is the number of
 * keys before it.
 *
 * <p>Nodes read from their cursors, and delete whole partitions. So no read meets a tombstone.
 */
public final class MissedKeyTable {

  static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS copy_missed_keys (incarnation uuid, block bigint,"
          + " position bigint, keys blob, PRIMARY KEY ((incarnation, block), position))";

  /** The positions per partition. Larger than a row, so that the log skips no partition. */
  static final int BLOCK = 8_192;

  private static final int MAX_ROW_KEYS = 1_000;
  private static final int MAX_ROW_BYTES = 64 << 10;

  /** Bounds the memory of one answer. */
  private static final int ROWS_PER_READ = 32;

  private final StateKeyspace keyspace;

  public MissedKeyTable(StateKeyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Cuts keys into the rows that {@link #append} accepts. */
  public static List<List<MissedKey>> rows(List<MissedKey> keys) {
    List<List<MissedKey>> rows = new ArrayList<>();
    int bytes = 0;
    for (MissedKey key : keys) {
      if (rows.isEmpty() || rows.getLast().size() == MAX_ROW_KEYS || bytes >= MAX_ROW_BYTES) {
        rows.add(new ArrayList<>());
        bytes = 0;
      }
      rows.getLast().add(key);
      bytes += key.bytes();
    }
    return rows;
  }

  /** Writes one row. After a failure, the next call must repeat the same row. */
  public void append(UUID incarnation, long position, List<MissedKey> row) {
    keyspace.run(
        "INSERT INTO copy_missed_keys (incarnation, block, position, keys) VALUES (?, ?, ?, ?)",
        incarnation,
        position / BLOCK,
        position,
        MissedKey.encode(row));
  }

  /** Returns some whole rows' keys from {@code position} on; none at the log's end. */
  public List<MissedKey> read(UUID incarnation, long position) {
    return read(incarnation, position, ROWS_PER_READ);
  }

  /** Like {@link #read}, but returns one row's keys. */
  public List<MissedKey> readRow(UUID incarnation, long position) {
    return read(incarnation, position, 1);
  }

  private List<MissedKey> read(UUID incarnation, long position, int maxRows) {
    List<MissedKey> keys = new ArrayList<>();
    String cql =
        "SELECT position, keys FROM copy_missed_keys"
            + " WHERE incarnation = ? AND block = ? AND position >= ? LIMIT ?";
    for (Row row : keyspace.run(cql, incarnation, position / BLOCK, position, maxRows)) {
      if (row.getLong("position") != position + keys.size()) {
        // Replicas answer at different times, so a later row can show before an earlier one.
        break;
      }
      keys.addAll(MissedKey.decode(Objects.requireNonNull(row.getByteBuffer("keys"))));
    }
    return keys;
  }

  /** Deletes the partitions that a cursor has left by moving between two positions. */
  public void deletePassed(UUID incarnation, long from, long to) {
    for (long block = from / BLOCK; block < to / BLOCK; block++) {
      keyspace.run(
          "DELETE FROM copy_missed_keys WHERE incarnation = ? AND block = ?", incarnation, block);
    }
  }

  /** Deletes what is left of a participant's log. */
  public void delete(Participant owner) {
    deletePassed(owner.incarnation(), owner.repaired(), owner.listed() + BLOCK);
  }
}
