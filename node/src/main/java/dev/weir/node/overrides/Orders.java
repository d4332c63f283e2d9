package dev.weir.node.overrides;

import dev.weir.topology.Region;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The latest override of each region. Merging is commutative, associative and idempotent, so nodes
 * that exchange their sets converge.
 */
public final class Orders {

  /** The most regions in a set; limited by the region bits of a message id. */
  public static final int MAX = 8;

  public static final Orders NONE = new Orders(Map.of());

  private final Map<Region, Order> latest;

  private Orders(Map<Region, Order> latest) {
    this.latest = latest;
  }

  /** Keeps the latest override per region, for the {@value #MAX} most recently changed regions. */
  public static Orders of(Collection<Order> orders) {
    Map<Region, Order> latest = new TreeMap<>();
    orders.forEach(
        order -> latest.merge(order.region(), order, BinaryOperator.maxBy(Order.BY_REVISION)));
    if (latest.size() > MAX) {
      List<Region> earliest =
          latest.values().stream()
              .sorted(Order.BY_REVISION.thenComparing(Order::region))
              .limit(latest.size() - MAX)
              .map(Order::region)
              .toList();
      earliest.forEach(latest::remove);
    }
    return new Orders(Map.copyOf(latest));
  }

  /** Returns the latest overrides of both sets. */
  public Orders merge(Orders other) {
    List<Order> both = new ArrayList<>(latest.values());
    both.addAll(other.latest.values());
    Orders merged = of(both);
    return merged.equals(this) ? this : merged;
  }

  /** Returns the overrides that are missing or outdated in {@code other}. */
  public List<Order> newerThan(Orders other) {
    return all().stream()
        .filter(order ->
            other
                .of(order.region())
                .filter(known -> Order.BY_REVISION.compare(known, order) >= 0)
                .isEmpty())
        .toList();
  }

  /** Returns a region's latest override. */
  public Optional<Order> of(Region region) {
    return Optional.ofNullable(latest.get(region));
  }

  /** Returns all overrides, sorted by region. */
  public List<Order> all() {
    return List.copyOf(new TreeMap<>(latest).values());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Orders that && latest.equals(that.latest);
  }

  @Override
  public int hashCode() {
    return latest.hashCode();
  }

  @Override
  public String toString() {
    return all().toString();
  }
}
