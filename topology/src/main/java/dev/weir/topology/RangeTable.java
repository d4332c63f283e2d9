package dev.weir.topology;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Assigns each {@linkplain ChannelRange range of channels} to one of a region's Weir nodes, its
 * owner. The epoch is the table's version. Clients use the table to send requests directly to
 * owners. Immutable; owner lookups need no locks or allocation.
 *
 * <p>Every range has an owner, and a standby unless all other nodes are leaving or there are none.
 * Ownership decides where a channel's requests coalesce. Correctness never depends on it.
 */
public final class RangeTable {

  /** The maximum number of members. */
  public static final int MAX_MEMBERS = 4_096;

  /** The index that stands for no member. */
  static final int NONE = -1;

  private final Region region;
  private final Epoch epoch;
  private final List<Member> members;
  private final int[] owners;
  private final int[] standbys;

  private RangeTable(
      Region region, Epoch epoch, List<Member> members, int[] owners, int[] standbys) {
    this.region = region;
    this.epoch = epoch;
    this.members = members;
    this.owners = owners;
    this.standbys = standbys;
  }

  /**
   * Builds a table from indexes into {@code members}. Range {@code r} has owner {@code owners[r]}
   * and standby {@code standbys[r]}, or −1 for none. The arrays are copied.
   *
   * @throws IllegalArgumentException if an index is out of range, an owner is missing or is its own
   *     standby, members repeat, or the arrays differ in length
   */
  public static RangeTable of(
      Region region, Epoch epoch, List<Member> members, int[] owners, int[] standbys) {
    List<Member> copy = List.copyOf(members);
    if (copy.size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(
          "%d members: a region has at most %d".formatted(copy.size(), MAX_MEMBERS));
    }
    Set<NodeId> nodes = new HashSet<>();
    for (Member member : copy) {
      if (!nodes.add(member.node())) {
        throw new IllegalArgumentException("members repeat: " + member.node());
      }
    }
    if (owners.length != standbys.length
        || owners.length < 1
        || owners.length > ChannelRange.MAX_COUNT) {
      throw new IllegalArgumentException(
          "%d owners and %d standbys: give as many of both, 1 to %d"
              .formatted(owners.length, standbys.length, ChannelRange.MAX_COUNT));
    }
    for (int range = 0; range < owners.length; range++) {
      requireMember(range, owners[range], copy, "owner");
      if (standbys[range] != NONE) {
        requireMember(range, standbys[range], copy, "standby");
      }
      if (owners[range] == standbys[range]) {
        throw new IllegalArgumentException(
            "range %d: owner and standby are the same".formatted(range));
      }
    }
    return new RangeTable(region, epoch, copy, owners.clone(), standbys.clone());
  }

  /** Builds a table in which one node owns all ranges. */
  public static RangeTable ofOne(Region region, Epoch epoch, Member owner, int ranges) {
    int[] standbys = new int[ranges];
    Arrays.fill(standbys, NONE);
    return of(region, epoch, List.of(owner), new int[ranges], standbys);
  }

  private static void requireMember(int range, int index, List<Member> members, String role) {
    if (index < 0 || index >= members.size()) {
      throw new IllegalArgumentException(
          "range %d: %s %d is not one of %d members".formatted(range, role, index, members.size()));
    }
  }

  public Region region() {
    return region;
  }

  public Epoch epoch() {
    return epoch;
  }

  /** The members, in the order given at construction. */
  public List<Member> members() {
    return members;
  }

  /** The member with this id, if any. */
  public Optional<Member> member(NodeId node) {
    return members.stream().filter(member -> member.node().equals(node)).findFirst();
  }

  /** The number of ranges. */
  public int ranges() {
    return owners.length;
  }

  /** The index of the channel's range. */
  public int rangeOf(ChannelId channel) {
    return ChannelRange.indexOf(channel, owners.length);
  }

  public Member ownerOf(ChannelId channel) {
    return ownerOf(rangeOf(channel));
  }

  /** The owner of the range with this index. */
  public Member ownerOf(int range) {
    return members.get(owners[range]);
  }

  /** The member that takes over if the channel's owner fails; empty if no other node can. */
  public Optional<Member> standbyOf(ChannelId channel) {
    return standbyOf(rangeOf(channel));
  }

  /** The standby of the range with this index, if it has one. */
  public Optional<Member> standbyOf(int range) {
    int standby = standbys[range];
    return standby == NONE ? Optional.empty() : Optional.of(members.get(standby));
  }

  /** The index of a range's owner in {@link #members}. */
  public int ownerIndex(int range) {
    return owners[range];
  }

  /** The index of a range's standby in {@link #members}, or −1. */
  public int standbyIndex(int range) {
    return standbys[range];
  }

  /** How many ranges a node owns. */
  public int owned(NodeId node) {
    int count = 0;
    for (int owner : owners) {
      count += members.get(owner).node().equals(node) ? 1 : 0;
    }
    return count;
  }

  /** Counts the ranges whose owner differs in {@code before}, which must have as many ranges. */
  public int movesSince(RangeTable before) {
    int moves = 0;
    for (int range = 0; range < owners.length; range++) {
      moves += ownerOf(range).node().equals(before.ownerOf(range).node()) ? 0 : 1;
    }
    return moves;
  }

  /** Returns a copy with another epoch. */
  public RangeTable at(Epoch other) {
    return new RangeTable(region, other, members, owners, standbys);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RangeTable that
        && region.equals(that.region)
        && epoch.equals(that.epoch)
        && members.equals(that.members)
        && Arrays.equals(owners, that.owners)
        && Arrays.equals(standbys, that.standbys);
  }

  @Override
  public int hashCode() {
    return 31 * region.hashCode() + epoch.hashCode();
  }

  @Override
  public String toString() {
    return "RangeTable[%s, epoch %s, %d ranges, members %s]"
        .formatted(region, epoch, owners.length, members);
  }
}
