package dev.weir.node.cql.mirror;

import dev.weir.node.cql.protocol.StatementFrame;
import dev.weir.node.cql.statements.RowAccess;
import dev.weir.node.cql.statements.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds a statement on a copied table to its values, and tells which rows it reaches. */
record StatementKeys(RowAccess access, MirrorPlan.Table table, List<StatementFrame.Value> values) {
  /** The most keys of one statement. Beyond it, the keys stay shorter. */
  private static final int MAX_KEYS = 4_096;

  private static final Set<String> EMPTY_LITERALS = Set.of("null", "[]", "{}");
  private static final ByteBuffer EMPTY_LIST = ByteBuffer.allocate(Integer.BYTES);

  /** Returns the partition keys, in views of the request; empty if one is unknown. */
  Optional<List<List<ByteBuffer>>> partitions() {
    return keys(table.partitionColumns());
  }

  /** Like {@link #partitions}, with the leading clustering values that the statement names. */
  Optional<List<List<ByteBuffer>>> rows() {
    boolean writesStatics = !Collections.disjoint(access.assigned().keySet(), table.statics());
    return writesStatics ? partitions() : keys(table.key().size());
  }

  private Optional<List<List<ByteBuffer>>> keys(int maxColumns) {
    List<List<ByteBuffer>> keys = List.of(List.of());
    for (int column = 0; column < maxColumns; column++) {
      Optional<List<ByteBuffer>> choices = valuesOf(table.key().get(column));
      if (choices.isEmpty() || (long) choices.orElseThrow().size() * keys.size() > MAX_KEYS) {
        return column < table.partitionColumns() ? Optional.empty() : Optional.of(keys);
      }
      List<List<ByteBuffer>> longer = new ArrayList<>();
      for (List<ByteBuffer> key : keys) {
        for (ByteBuffer value : choices.orElseThrow()) {
          longer.add(Stream.concat(key.stream(), Stream.of(value)).toList());
        }
      }
      keys = longer;
    }
    return Optional.of(keys);
  }

  /**
   * Whether any order and repetition of the write, with one timestamp, ends in the same cells. The
   * elements of a list get new keys each time, so only its removal can be repeated.
   */
  boolean isRepeatable() {
    if (!access.deterministic() || (access.assignsUnknown() && !table.unrepeatable().isEmpty())) {
      return false;
    }
    return table.unrepeatable().stream()
        .map(access.assigned()::get)
        .allMatch(term -> term == null || isNothing(term));
  }

  /**
   * Whether the write may leave a row without cells. The databases can then disagree:
   *
   * <ol>
   *   <li>An UPDATE creates the row in the source, without a row marker.
   *   <li>The copy inserts it with one, because no read tells whether there is one.
   *   <li>The last cell goes. The source's row is gone, and the target's key stays.
   * </ol>
   */
  boolean mayEmptyRow() {
    return access.replacements().stream().anyMatch(this::mayBeNull)
        || (!access.replacements().isEmpty()
            && table.collections().stream()
                .map(access.assigned()::get)
                .anyMatch(this::isEmptyCollection));
  }

  private boolean mayBeNull(Term term) {
    return term instanceof Term.Marker marker
        ? marker
            .findIn(values)
            .map(value -> !value.isUnset() && !value.bytes().hasRemaining())
            .orElse(true)
        : isNothing(term);
  }

  private boolean isEmptyCollection(@Nullable Term term) {
    return term instanceof Term.Marker marker
        && marker.valueIn(values).filter(EMPTY_LIST::equals).isPresent();
  }

  private boolean isNothing(Term term) {
    return switch (term) {
      case Term.Literal(String text) -> EMPTY_LITERALS.contains(text);
      case Term.Marker marker ->
          marker
              .valueIn(values)
              .filter(bytes -> !bytes.hasRemaining() || bytes.equals(EMPTY_LIST))
              .isPresent();
      case Term.AnyOf _, Term.AnyIn _, Term.Computed _ -> false;
    };
  }

  private Optional<List<ByteBuffer>> valuesOf(MirrorPlan.KeyColumn column) {
    return Optional.ofNullable(access.fixed().get(column.name()))
        .flatMap(term -> evaluate(term, column));
  }

  private Optional<List<ByteBuffer>> evaluate(Term term, MirrorPlan.KeyColumn column) {
    return switch (term) {
      case Term.Literal(String text) -> column.parser().apply(text).map(List::of);
      case Term.Marker marker -> marker.valueIn(values).map(List::of);
      case Term.AnyIn(Term.Marker list) -> list.valueIn(values).flatMap(StatementKeys::elements);
      case Term.AnyOf(List<Term> terms) -> {
        List<ByteBuffer> all =
            terms.stream()
                .flatMap(each -> evaluate(each, column).orElse(List.of()).stream())
                .toList();
        yield all.size() == terms.size() ? Optional.of(all) : Optional.empty();
      }
      case Term.Computed _ -> Optional.empty();
    };
  }

  /** Splits a serialized list; empty if it is damaged. */
  private static Optional<List<ByteBuffer>> elements(ByteBuffer serialized) {
    ByteBuffer list = serialized.slice();
    if (list.remaining() < Integer.BYTES) {
      return Optional.empty();
    }
    List<ByteBuffer> elements = new ArrayList<>();
    for (int left = list.getInt(); left > 0; left--) {
      int length = list.remaining() < Integer.BYTES ? -1 : list.getInt();
      if (length < 0 || length > list.remaining()) {
        return Optional.empty();
      }
      elements.add(list.slice(list.position(), length));
      list.position(list.position() + length);
    }
    return Optional.of(elements);
  }

  /** Spreads partitions evenly, also those whose keys are small numbers. */
  static int hashOf(List<ByteBuffer> partition) {
    long hash = 0;
    for (ByteBuffer value : partition) {
      for (int i = value.position(); i < value.limit(); i++) {
        hash = (hash + value.get(i) + 1) * 0x9E3779B97F4A7C15L;
        hash ^= hash >>> Integer.SIZE;
      }
    }
    return (int) hash;
  }
}
