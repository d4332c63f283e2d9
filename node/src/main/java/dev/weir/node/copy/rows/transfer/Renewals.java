package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.transfer.BothSides.Look;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the elements that a repair writes again although their values are equal. A missed write may
 * have changed only their TTL, which no look shows if either side hides it.
 */
final class Renewals {

  private Renewals() {}

  /**
   * Returns the elements with their new times.
   *
   * @param columns the target's
   */
  static List<Cell> of(Look look, List<Column> columns, RuledTtls ttls) {
    TableRow source = look.source();
    TableRow target = look.target();
    List<Cell> renewed = new ArrayList<>();
    if (source == null || target == null) {
      return renewed;
    }
    for (Column column : columns) {
      if (ttls.isRuled(column)) {
        renewed.addAll(byRule(column, target, ttls.ofElements(source, source.cells())));
      } else if (column.hidesTimes()) {
        renewed.addAll(RowWriter.of(column, source.cells()));
      }
    }
    return renewed;
  }

  /** Renews what may expire earlier than the rule says. A list is written as a whole. */
  private static List<Cell> byRule(Column column, TableRow target, long expiry) {
    List<Cell> elements = RowWriter.of(column, target.cells());
    long soon = expiry - RowDifference.EXPIRY_TOLERANCE_SECONDS;
    List<Cell> early = elements.stream().filter(it -> !it.isTimed() || it.expiry() < soon).toList();
    return (column.kind() == Kind.LIST && !early.isEmpty() ? elements : early)
        .stream()
            .map(it ->
                it.at(it.isTimed() ? it.writeTime() + 1 : RowWriter.shortlyBefore(target), expiry))
            .toList();
  }
}
