package dev.weir.node.copy.rows.read;

import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.read.RowSlice.Rows;
import dev.weir.node.copy.rows.read.RowSlice.Tokens;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.TableShape;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Divides a token range or a partition that the database cannot read at once, for example because
 * of its tombstones. The pieces are in the table's order, and hold each row exactly once.
 */
final class Slicer {
  private final List<Column> clustering;
  private final int partitionKeySize;

  Slicer(TableShape shape) {
    clustering = shape.clustering();
    partitionKeySize = shape.partitionKey().size();
  }

  /**
   * Divides a slice into about {@code pieces} of equal width: by token, and a single token by its
   * clustering columns.
   *
   * @return empty if the slice cannot be divided
   */
  List<RowSlice> split(RowSlice slice, int pieces) {
    return switch (slice) {
      case Tokens(TokenRange range) when range.after() + 1 == range.upTo() ->
          splitRows(Rows.ofToken(range.upTo()), pieces);
      case Tokens(TokenRange range) -> splitTokens(range, pieces);
      case Rows rows -> splitRows(rows, pieces);
    };
  }

  /**
   * Returns the part of a slice that follows one of its rows. Assumes that no other partition has
   * that row's token.
   *
   * @param key the row's primary key, or the partition key of a partition without rows
   */
  List<RowSlice> after(RowSlice slice, long token, List<ByteBuffer> key) {
    Rows within = slice instanceof Rows rows ? rows : Rows.ofToken(token);
    List<ByteBuffer> partition = key.subList(0, partitionKeySize);
    List<ByteBuffer> values = key.subList(partitionKeySize, key.size());
    List<RowSlice> rest = new ArrayList<>();
    for (int i = values.size() - 1; i >= within.prefix().size(); i--) {
      boolean isBounded = i == within.prefix().size();
      List<ByteBuffer> prefix = values.subList(0, i);
      rest.add(
          clustering.get(i).role() == Role.DESCENDING
              ? new Rows(token, partition, prefix, isBounded ? within.above() : null, values.get(i))
              : new Rows(
                  token, partition, prefix, values.get(i), isBounded ? within.below() : null));
    }
    if (slice instanceof Tokens(TokenRange range) && token < range.upTo()) {
      rest.add(new Tokens(new TokenRange(token, range.upTo())));
    }
    return rest;
  }

  private static List<RowSlice> splitTokens(TokenRange range, int pieces) {
    List<RowSlice> slices = new ArrayList<>();
    long after = range.after();
    for (BigInteger cut :
        ValueScale.cuts(BigInteger.valueOf(after), BigInteger.valueOf(range.upTo()), pieces)) {
      slices.add(new Tokens(new TokenRange(after, cut.longValueExact())));
      after = cut.longValueExact();
    }
    slices.add(new Tokens(new TokenRange(after, range.upTo())));
    return slices;
  }

  /**
   * Divides a partition's rows at some values of the next clustering column. Each such value gets a
   * slice of its own, which the following clustering column can divide further.
   */
  private List<RowSlice> splitRows(Rows rows, int pieces) {
    if (rows.prefix().size() == clustering.size()) {
      return List.of();
    }
    Column column = clustering.get(rows.prefix().size());
    List<ByteBuffer> cuts =
        ValueScale.of(column.type())
            .map(scale -> scale.between(rows.above(), rows.below(), pieces))
            .orElse(List.of());
    if (cuts.isEmpty()) {
      return List.of();
    }
    List<RowSlice> slices = new ArrayList<>();
    ByteBuffer above = rows.above();
    for (ByteBuffer cut : cuts) {
      List<ByteBuffer> longer = new ArrayList<>(rows.prefix());
      longer.add(cut);
      slices.add(new Rows(rows.token(), rows.partition(), rows.prefix(), above, cut));
      slices.add(new Rows(rows.token(), rows.partition(), longer, null, null));
      above = cut;
    }
    slices.add(new Rows(rows.token(), rows.partition(), rows.prefix(), above, rows.below()));
    return column.role() == Role.DESCENDING ? slices.reversed() : slices;
  }
}
