package dev.weir.chaos.demo;

import dev.weir.node.text.ControlCharacters;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * What happened in a demo: the last {@value #MOST} things, and which of them nobody has seen yet.
 * Any thread may tell.
 */
final class Happenings {

  private static final int MOST = 200;
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  /** One of them. */
  record Happening(Instant at, String who, String what) {

    /** For people, in a time zone. */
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

  /** Those that were told since the last call. */
  synchronized List<Happening> news() {
    List<Happening> news = List.copyOf(unseen);
    unseen.clear();
    return news;
  }

  /** All that are kept, by when they happened, which is not the order in which they were told. */
  synchronized List<Happening> all() {
    return past.stream().sorted(Comparator.comparing(Happening::at)).toList();
  }
}
