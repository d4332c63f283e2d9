package dev.weir.chaos.demo;

import dev.weir.node.text.ControlCharacters;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** The last {@value #MOST} events of a demo. Tracks which are not yet shown. Thread-safe. */
final class Happenings {

  private static final int MOST = 200;
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  /** A fault, a breaker transition, or a change of the serving region. */
  record Happening(Instant at, String who, String what) {

    String line(ZoneId zone) {
      return "%s  %-6s %s"
          .formatted(TIME.format(at.atZone(zone)), who, ControlCharacters.escape(what));
    }
  }

  private final Deque<Happening> past = new ArrayDeque<>();
  private final Deque<Happening> unseen = new ArrayDeque<>();

  synchronized void tell(Happening happening) {
    add(past, happening);
    add(unseen, happening);
  }

  private static void add(Deque<Happening> latest, Happening happening) {
    if (latest.size() == MOST) {
      latest.removeFirst();
    }
    latest.addLast(happening);
  }

  /** Returns the events added since the last call. */
  synchronized List<Happening> news() {
    List<Happening> news = List.copyOf(unseen);
    unseen.clear();
    return news;
  }

  /**
   * Returns all retained events by time, which may differ from the order in which they were added.
   */
  synchronized List<Happening> all() {
    return past.stream().sorted(Comparator.comparing(Happening::at)).toList();
  }
}
