package dev.weir.topology;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which Weir node owns each range of channels, and which is its standby. Moving a range
 * redirects requests and moves no data. The {@link RangeTable} is a pure function of the previous
 * table, the members and their weights.
 *
 * <ul>
 *   <li>Each member that takes ranges gets its weighted share, to within one range.
 *   <li>A departed owner's range goes to its standby, unless the standby has reached its share.
 *   <li>Only the ranges needed for these rules move. The caller can limit moves, except those from
 *       departing owners.
 *   <li>The standbys of one owner's ranges are spread over all other members, so they share its
 *       load when it fails.
 *   <li>The result is deterministic, and a balanced table stays unchanged.
 * </ul>
 */
public final class Placement {

  private static final Comparator<Candidate> BY_NAME =
      Comparator.comparing(candidate -> candidate.member().node());

  private final Region region;
  private final int ranges;

  /** Creates a planner for a region with the given number of ranges. */
  public Placement(Region region, int ranges) {
    this.region = region;
    this.ranges = ranges;
  }

  /**
   * Computes the table that follows {@code previous}.
   *
   * @param previous if empty, or with another number of ranges, all ranges are assigned from
   *     scratch
   * @param candidates at least one; missing members of {@code previous} have left. Without a TAKES
   *     candidate, KEEPS candidates receive ranges, and failing that LEAVES candidates
   * @param maxMoves the limit on ranges moved from owners that stay, 0 or more
   */
  public RangeTable next(
      Optional<RangeTable> previous, Epoch epoch, List<Candidate> candidates, int maxMoves) {
    if (candidates.isEmpty()) {
      throw new IllegalArgumentException("no candidate to own the ranges of " + region);
    }
    List<Candidate> sorted = candidates.stream().sorted(BY_NAME).toList();
    Optional<RangeTable> base = previous.filter(table -> table.ranges() == ranges);
    int[] places = base.map(table -> placesIn(sorted, table)).orElseGet(() -> new int[0]);
    int[] owners = new int[ranges];
    int[] standbys = new int[ranges];
    for (int range = 0; range < ranges; range++) {
      owners[range] = base.isPresent() ? place(places, base.get().ownerIndex(range)) : -1;
      standbys[range] = base.isPresent() ? place(places, base.get().standbyIndex(range)) : -1;
    }
    RangeQuotas quotas = new RangeQuotas(sorted, owners);
    new OwnerAssignment(quotas, owners, standbys).assign(maxMoves);
    new StandbyAssignment(quotas, owners, standbys).assign();
    return RangeTable.of(
        region, epoch, sorted.stream().map(Candidate::member).toList(), owners, standbys);
  }

  /** Maps the previous table's member indexes to candidate indexes; −1 for members that left. */
  private static int[] placesIn(List<Candidate> sorted, RangeTable table) {
    Map<NodeId, Integer> byName = new HashMap<>();
    for (int i = 0; i < sorted.size(); i++) {
      byName.put(sorted.get(i).member().node(), i);
    }
    int[] places = new int[table.members().size()];
    Arrays.setAll(places, i -> byName.getOrDefault(table.members().get(i).node(), -1));
    return places;
  }

  private static int place(int[] places, int index) {
    return index == RangeTable.NONE ? -1 : places[index];
  }
}
