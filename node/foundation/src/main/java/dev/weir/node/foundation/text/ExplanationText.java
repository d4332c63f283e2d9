package dev.weir.node.foundation.text;

import dev.weir.messages.Explanation;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Formats the steps of {@code --explain} as text and as JSON, for the commands and the node. A step
 * tells how one node served a read: alone, or in a flight, which is one query for several reads.
 */
public final class ExplanationText {

  private ExplanationText() {}

  public static String line(Explanation.Step step) {
    StringBuilder line = new StringBuilder(step.node().toString());
    step.owner().ifPresent(owner -> line.append(" (owner ").append(owner));
    step.epoch()
        .ifPresent(epoch ->
            line.append(step.owner().isPresent() ? ", " : " (").append("epoch ").append(epoch));
    if (step.owner().isPresent() || step.epoch().isPresent()) {
      line.append(')');
    }
    return line.append(": ").append(action(step)).toString();
  }

  public static Map<String, Object> json(Explanation.Step step) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("node", step.node().toString());
    step.owner().ifPresent(owner -> json.put("owner", owner.toString()));
    step.epoch().ifPresent(epoch -> json.put("epoch", epoch.toString()));
    json.put("role", step.role().name().toLowerCase(Locale.ROOT));
    json.put("age_micros", step.ageMicros());
    json.put("waiters", step.waiters());
    if (!step.consistency().isEmpty()) {
      json.put("consistency", step.consistency());
    }
    return json;
  }

  /** A read's part in a flight that failed, or that had not ended when the read did. */
  public static String withoutAnswer(Explanation.Role role, int waiters) {
    return String.format(
        Locale.ROOT,
        "%s a flight with %,d %s, which gave no answer",
        role == Explanation.Role.LED ? "led" : "coalesced into",
        waiters,
        waiters == 1 ? "waiter" : "waiters");
  }

  private static String action(Explanation.Step step) {
    String source =
        step.consistency().isEmpty()
            ? "forwarded by owner routing or failover"
            : "queried the database, " + ControlCharacters.escape(step.consistency());
    return switch (step.role()) {
      case ALONE -> source;
      case LED ->
          step.waiters() > 1
              ? String.format(
                  Locale.ROOT,
                  "led a flight that coalesced %,d waiters; %s",
                  step.waiters(),
                  source)
              : source;
      case FOLLOWED -> joined("the same read", step);
      case SHARED -> joined("a larger read", step);
    };
  }

  private static String joined(String what, Explanation.Step step) {
    String flight =
        String.format(
            Locale.ROOT,
            "coalesced into a flight for %s, %,d µs old, with %,d waiters",
            what,
            step.ageMicros(),
            step.waiters());
    return step.consistency().isEmpty()
        ? flight
        : "%s: %s".formatted(flight, ControlCharacters.escape(step.consistency()));
  }
}
