package dev.weir.client.protocol;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The encoder and decoder of one frame type's body.
 *
 * @param type the type number in the header; never reused
 * @param subject the class of the decoded body
 */
record Layout<T>(
    int type, Class<T> subject, BiConsumer<FieldSink, T> writer, Function<FieldSource, T> reader) {

  void write(FieldSink sink, Object body) {
    writer.accept(sink, subject.cast(body));
  }

  /** The layouts of one direction, indexed by type number and by class. */
  static final class Table {

    /** A type is one byte. */
    private final Layout<?>[] byType = new Layout<?>[1 << Byte.SIZE];

    private final Map<Class<?>, Layout<?>> bySubject = new HashMap<>();

    Table(List<Layout<?>> layouts) {
      for (Layout<?> layout : layouts) {
        if (byType[layout.type()] != null || bySubject.put(layout.subject(), layout) != null) {
          throw new IllegalStateException("two layouts of type " + layout.type());
        }
        byType[layout.type()] = layout;
      }
    }

    Collection<Layout<?>> layouts() {
      return Collections.unmodifiableCollection(bySubject.values());
    }

    Optional<Layout<?>> of(int type) {
      return Optional.ofNullable(byType[type]);
    }

    Layout<?> of(Object body) {
      Layout<?> layout = bySubject.get(body.getClass());
      if (layout == null) {
        throw new IllegalStateException("no layout of " + body.getClass());
      }
      return layout;
    }
  }
}
