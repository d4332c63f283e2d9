package dev.weir.client;

import dev.weir.messages.Slice;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the {@link Progress} of each {@code newer} cursor while the application references the
 * cursor. Keys compare by identity, because two followers at the same id may have received
 * different messages. Thread-safe.
 */
final class CursorMemory {

  private final Map<Object, Progress> entries = new ConcurrentHashMap<>();
  private final ReferenceQueue<Slice.After> dropped = new ReferenceQueue<>();

  /** The stored key of an entry. */
  private static final class Held extends WeakReference<Slice.After> {

    private final int hash;

    Held(Slice.After cursor, ReferenceQueue<Slice.After> dropped) {
      super(cursor, dropped);
      this.hash = MachineGround.identityOf(cursor);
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
  private record Probe(Slice.After cursor) {

    @Override
    public int hashCode() {
      return MachineGround.identityOf(cursor);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Held held && held.refersTo(cursor);
    }
  }

  void put(Slice.After cursor, Progress progress) {
    Reference<? extends Slice.After> gone = dropped.poll();
    while (gone != null) {
      entries.remove(gone);
      gone = dropped.poll();
    }
    entries.put(new Held(cursor, dropped), progress);
  }

  Optional<Progress> find(Slice.After cursor) {
    return Optional.ofNullable(entries.get(new Probe(cursor)));
  }

  int size() {
    return entries.size();
  }
}
