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
record BodyLayout<T>(
    int type, Class<T> subject, BiConsumer<FieldSink, T> writer, Function<FieldSource, T> reader) {

  void write(FieldSink sink, Object body) {
    writer.accept(sink, subject.cast(body));
  }

  /** The layouts of one direction, indexed by type number and by class. */
  static final class Table {

    /** A type is one byte. */
    private final BodyLayout<?>[] byType = new BodyLayout<?>[1 << Byte.SIZE];

    private final Map<Class<?>, BodyLayout<?>> bySubject = new HashMap<>();

    Table(List<BodyLayout<?>> layouts) {
      for (BodyLayout<?> layout : layouts) {
        if (byType[layout.type()] != null || bySubject.put(layout.subject(), layout) != null) {
          throw new IllegalStateException("two layouts of type " + layout.type());
        }
        byType[layout.type()] = layout;
      }
    }

    Collection<BodyLayout<?>> layouts() {
      return Collections.unmodifiableCollection(bySubject.values());
    }

    Optional<BodyLayout<?>> of(int type) {
      return Optional.ofNullable(byType[type]);
    }

    BodyLayout<?> of(Object body) {
      BodyLayout<?> layout = bySubject.get(body.getClass());
      if (layout == null) {
        throw new IllegalStateException("no layout of " + body.getClass());
      }
      return layout;
    }
  }
}
