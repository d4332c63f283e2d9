package dev.weir.messages;

import dev.weir.topology.Epoch;
import dev.weir.topology.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A trace of how a request was served, with one step per node in request order.
 *
 * @param steps at most {@value #MAX_STEPS}
 */
public record Explanation(List<Step> steps) {

  /** A request visits at most the receiving node and the owner. */
  public static final int MAX_STEPS = 2;

  /** A read's role in coalescing. A flight is one running query and the reads that wait for it. */
  public enum Role {
    /** The read started a flight, which others may have joined. */
    LED(0),
    /** The read joined a flight for the same query. */
    FOLLOWED(1),
    /** The read joined a larger flight and received a part of its result. */
    SHARED(2),
    /** The read was not coalesced. */
    ALONE(3);

    private final int number;

    Role(int number) {
      this.number = number;
    }

    /** The wire value. */
    public int number() {
      return number;
    }

    /** The role with this number, if this version knows it. */
    public static Optional<Role> of(int number) {
      return Arrays.stream(values()).filter(role -> role.number == number).findFirst();
    }
  }

  /**
   * What one node did.
   *
   * @param owner the channel's owner in the node's range table
   * @param epoch that table's version
   * @param ageMicros the flight's age when the read joined it
   * @param waiters how many reads got this answer; 1 without coalescing
   * @param consistency the database consistency level; empty if the node forwarded the read
   */
  public record Step(
      NodeId node,
      Optional<NodeId> owner,
      Optional<Epoch> epoch,
      Role role,
      long ageMicros,
      int waiters,
      String consistency) {}

  public Explanation {
    steps = List.copyOf(steps);
    if (steps.size() > MAX_STEPS) {
      throw WeirException.invalid("%d steps, at most %d".formatted(steps.size(), MAX_STEPS));
    }
  }
}
