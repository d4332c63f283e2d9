package dev.weir.chaos.workload;

import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import java.util.random.RandomGenerator;

/**
 * Unusual session behaviour that exposes specific bugs. All values are fractions from 0 to 1.
 *
 * @param repeats operations that resend a recent write, regardless of its outcome
 * @param revisits deletions replaced by an edit of a deleted message
 * @param glances operations accompanied by a concurrent read
 * @param follows channel changes that go to the most recently written channel
 * @param returns {@code after} reads replaced by {@code since} or {@code around}
 */
public record Quirks(
    double repeats, double revisits, double glances, double follows, double returns) {

  public static final Quirks NONE = new Quirks(0, 0, 0, 0, 0);

  public Quirks {
    Shares.require("repeated writes", repeats);
    Shares.require("edits of what was deleted", revisits);
    Shares.require("reads beside others", glances);
    Shares.require("moves to what is new", follows);
    Shares.require("pages since and around a message", returns);
  }

  /** Without {@code since} and {@code around} reads. */
  public Quirks(double repeats, double revisits, double glances, double follows) {
    this(repeats, revisits, glances, follows, 0);
  }

  /** Picks a slice that starts at or surrounds the message. */
  Slice from(MessageId id, RandomGenerator random) {
    MessageId below = new MessageId(id.value() - 1);
    if (returns == 0 || random.nextDouble() >= returns) {
      return Slice.after(below);
    }
    return random.nextBoolean() ? Slice.since(below) : Slice.around(id);
  }
}
