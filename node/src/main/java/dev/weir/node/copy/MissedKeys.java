package dev.weir.node.copy;

import dev.weir.node.copy.missed.MissedWrite;
import dev.weir.node.copy.state.CopyTables;
import dev.weir.node.copy.state.MissedKey;
import dev.weir.node.copy.state.MissedKeyTable;
import dev.weir.node.cql.mirror.MirrorPlan;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Takes what this node's endpoint could not mirror, and appends it to the node's log in the source.
 * Thread-safe. The endpoint's calls do not block; the others do.
 */
final class MissedKeys implements MirrorPlan.MissedWrites {

  /** How many gaps this node has met, and the latest one's reason. */
  record Gaps(long count, String reason) {}

  private final CopyHost host;
  private final CopyTables tables;
  private final UUID copy;
  private final UUID incarnation;
  private final MissedKeyBuffer buffer = new MissedKeyBuffer(MissedKeyBuffer.MAX_BYTES);
  private final AtomicReference<Gaps> gaps = new AtomicReference<>(new Gaps(0, ""));

  /** The rows that the source has yet to acknowledge. The first lies at {@link #position}. */
  private final Deque<List<MissedKey>> unwritten = new ArrayDeque<>();

  private long position;
  private long published;

  MissedKeys(CopyHost host, CopyTables tables, UUID copy, UUID incarnation) {
    this.host = host;
    this.tables = tables;
    this.copy = copy;
    this.incarnation = incarnation;
  }

  @Override
  public void onWrite(String table, List<List<ByteBuffer>> keys, long rowsSinceMillis) {}

  @Override
  public boolean admitBelowQuorum() {
    return true;
  }

  @Override
  public void onUnknownRows(String table, String reason) {
    onUnknownRows(reason);
  }

  @Override
  public void onKey(String table, List<ByteBuffer> key, MissedWrite write) {
    boolean unsettled = write.belowQuorum();
    if (!buffer.add(table, key, unsettled)) {
      onUnknownRows(host.node() + " missed more keys than it could list");
    }
  }

  @Override
  public void onUnknownRows(String reason) {
    gaps.updateAndGet(before -> new Gaps(before.count() + 1, reason));
  }

  Gaps gaps() {
    return gaps.get();
  }

  /** Adds a comparison's key. Waits for the source, so that it leaves the endpoint room. */
  void addFound(String table, List<ByteBuffer> key) {
    if (buffer.isHalfFull()) {
      flush();
    }
    onKey(table, key, MissedWrite.PLAIN);
  }

  /** Writes every key so far. */
  synchronized void flush() {
    // While the source fails, keys stay in the buffer, which has a limit.
    write();
    append(buffer.drain(host.millis(), host.writeTimeout()));
  }

  /** Writes keys to the end of the log. After a failure, call {@link #flush} first. */
  synchronized void append(List<MissedKey> keys) {
    unwritten.addAll(MissedKeyTable.rows(keys));
    write();
  }

  private void write() {
    while (!unwritten.isEmpty()) {
      tables.missedKeys().append(incarnation, position, unwritten.getFirst());
      position += unwritten.removeFirst().size();
    }
    if (published < position) {
      tables.participants().setListed(copy, incarnation, position);
      published = position;
    }
  }
}
