package dev.weir.topology;

import java.util.Comparator;

/**
 * The version of a {@link RangeTable}, which assigns channels to Weir nodes. A higher number is
 * newer. The coordinator's name breaks ties after a network partition, so all nodes prefer the same
 * table.
 *
 * @param number increases by one per table; 0 before the region's first table
 * @param coordinator the node that computed the table
 */
public record Epoch(long number, NodeId coordinator) implements Comparable<Epoch> {

  private static final Comparator<Epoch> ORDER =
      Comparator.comparingLong(Epoch::number).thenComparing(Epoch::coordinator);

  public Epoch {
    if (number < 0) {
      throw new IllegalArgumentException("epoch %d is negative".formatted(number));
    }
  }

  /** Returns the next epoch, issued by {@code coordinator}. */
  public Epoch next(NodeId coordinator) {
    return new Epoch(Math.addExact(number, 1), coordinator);
  }

  public boolean isNewerThan(Epoch other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(Epoch other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return number + "@" + coordinator;
  }
}
