package dev.weir.chaos.sim.database;

/**
 * What runs did with storage formats.
 *
 * @param format2 runs that stored messages in format 2
 * @param mixed runs in which nodes served requests in both formats, around a change of format
 * @param changedFormat runs whose upgrade or downgrade was completed
 * @param widthChanges committed changes of bucket width
 * @param inDoubt runs in which a request failed for lack of a verdict on such a change
 */
public record StorageCounts(
    long format2, long mixed, long changedFormat, long widthChanges, long inDoubt) {

  public static final StorageCounts NONE = new StorageCounts(0, 0, 0, 0, 0);

  /** The sum. */
  public StorageCounts and(StorageCounts other) {
    return new StorageCounts(
        format2 + other.format2,
        mixed + other.mixed,
        changedFormat + other.changedFormat,
        widthChanges + other.widthChanges,
        inDoubt + other.inDoubt);
  }
}
