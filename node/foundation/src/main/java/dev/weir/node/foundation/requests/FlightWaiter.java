package dev.weir.node.foundation.requests;

import dev.weir.messages.Explanation;
import dev.weir.node.foundation.text.ExplanationText;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a coalesced read got its answer: which query (flight) it waited for, and with how many other
 * reads. Valid only once the read has completed.
 */
public interface FlightWaiter {

  /** The flight that answered the read, or else the last one it waited for; null if none began. */
  @Nullable RequestProgress flight();

  /** The flight that the read joined, which a faster one may have overtaken; null if none began. */
  @Nullable RequestProgress firstFlight();

  Explanation.Role role();

  /** How many reads the flight answered, or else how many have joined it. */
  int waiters();

  /** What {@code --explain} would show; empty unless the flight succeeded. */
  Optional<Explanation> explanation();

  /** The read's part in its flight, in words. */
  default List<String> describe() {
    return explanation()
        .map(known -> known.steps().stream().map(ExplanationText::line).toList())
        .orElseGet(() -> List.of(ExplanationText.withoutAnswer(role(), waiters())));
  }
}
