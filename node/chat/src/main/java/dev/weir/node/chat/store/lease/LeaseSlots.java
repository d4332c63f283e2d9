package dev.weir.node.chat.store.lease;

import dev.weir.client.ids.EighthGrant;
import dev.weir.messages.MessageId;

/**
 * Numbers the rows of a {@link LeaseTable}; a row's number is its slot. A row leases either a whole
 * worker number, which keeps message ids unique, or an eighth of that number's ids. A whole number
 * has the slot of the same number. The eighths follow, from slot 512.
 */
public final class LeaseSlots {

  private static final int FIRST_EIGHTH = MessageId.MAX_WORKER + 1;

  /** The exclusive upper bound of all slots. */
  static final int COUNT = FIRST_EIGHTH * (1 + EighthGrant.PER_WORKER);

  private LeaseSlots() {}

  /** The slot of an eighth of a worker number. */
  public static int of(int worker, int eighth) {
    return FIRST_EIGHTH + worker * EighthGrant.PER_WORKER + eighth;
  }

  public static boolean isEighth(int slot) {
    return slot >= FIRST_EIGHTH;
  }

  /** The worker number of any slot. */
  public static int worker(int slot) {
    return isEighth(slot) ? (slot - FIRST_EIGHTH) / EighthGrant.PER_WORKER : slot;
  }

  /** Which eighth of its worker number a slot is, 0 to 7. */
  public static int eighth(int slot) {
    return (slot - FIRST_EIGHTH) % EighthGrant.PER_WORKER;
  }
}
