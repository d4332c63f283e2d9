package dev.weir.node.foundation.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChainTest {
  private static final class Item extends Chain.Member<Item> {}

  @Test
  void everySequenceOfSixChanges_matchesALinkedHashSet() {
    for (int sequence = 0; sequence < 6 * 6 * 6 * 6 * 6 * 6; sequence++) {
      List<Item> items = List.of(new Item(), new Item(), new Item());
      var chain = new Chain<Item>();
      var model = new LinkedHashSet<Item>();
      for (int left = sequence; left > 0; left /= 6) {
        Item item = items.get(left % 3);
        if (left % 6 < 3) {
          chain.remove(item);
          model.remove(item);
        } else {
          chain.add(item);
          model.add(item);
        }
      }
      assertThat(chain.toList()).isEqualTo(List.copyOf(model));
    }
  }
}
