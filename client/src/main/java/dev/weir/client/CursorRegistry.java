package dev.weir.client;

import dev.weir.client.transport.SystemPlatform;
import dev.weir.messages.Slice;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the {@link CursorState} of each {@code newer} cursor while the application references the
 * cursor. Keys compare by identity, because two followers at the same id may have received
 * different messages. Thread-safe.
 */
final class CursorRegistry {

  private final Map<Object, CursorState> entries = new ConcurrentHashMap<>();
  private final ReferenceQueue<Slice.After> dropped = new ReferenceQueue<>();

  /** The stored key of an entry. */
  private static final class WeakKey extends WeakReference<Slice.After> {

    private final int hash;

    WeakKey(Slice.After cursor, ReferenceQueue<Slice.After> dropped) {
      super(cursor, dropped);
      this.hash = SystemPlatform.identityOf(cursor);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }
  }

  /** A temporary key that matches the stored key of the same cursor. */
  private record LookupKey(Slice.After cursor) {

    @Override
    public int hashCode() {
      return SystemPlatform.identityOf(cursor);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof WeakKey key && key.refersTo(cursor);
    }
  }

  void put(Slice.After cursor, CursorState state) {
    Reference<? extends Slice.After> gone = dropped.poll();
    while (gone != null) {
      entries.remove(gone);
      gone = dropped.poll();
    }
    entries.put(new WeakKey(cursor, dropped), state);
  }

  Optional<CursorState> find(Slice.After cursor) {
    return Optional.ofNullable(entries.get(new LookupKey(cursor)));
  }

  int size() {
    return entries.size();
  }
}
