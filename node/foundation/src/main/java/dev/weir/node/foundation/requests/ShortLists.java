package dev.weir.node.foundation.requests;

import java.util.ArrayList;
import java.util.List;

/** Grows lists that mostly hold one element or none, and then take no array. */
public final class ShortLists {
  private static final int FIRST_CAPACITY = 3;

  private ShortLists() {}

  /**
   * Returns the list with a further element. The argument may change.
   *
   * @param list empty, or a result of this class
   */
  public static <T> List<T> add(List<T> list, T element) {
    if (list.isEmpty()) {
      return List.of(element);
    }
    List<T> longer = list;
    if (list.size() == 1) {
      longer = new ArrayList<>(FIRST_CAPACITY);
      longer.add(list.getFirst());
    }
    longer.add(element);
    return longer;
  }

  /** Like {@link #add}, for several elements. */
  public static <T> List<T> addAll(List<T> list, List<T> elements) {
    List<T> all = list;
    for (int i = 0; i < elements.size(); i++) {
      all = add(all, elements.get(i));
    }
    return all;
  }

  /** Returns the list without one of its elements. The argument may change. */
  public static <T> List<T> remove(List<T> list, T element) {
    if (list.size() == 1) {
      return List.of();
    }
    list.remove(element);
    return list;
  }
}
