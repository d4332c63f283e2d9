package dev.weir.chaos.drill;

import dev.weir.messages.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Records a drill's steps and prints them as progress. */
final class DrillLog {

  /** One step, at a ticker time. */
  record Entry(long nanos, String who, String what) {}

  private final Ticker ticker;
  private final Consumer<String> progress;
  private final List<Entry> entries = new ArrayList<>();

  DrillLog(Ticker ticker, Consumer<String> progress) {
    this.ticker = ticker;
    this.progress = progress;
  }

  void add(String who, String what) {
    entries.add(new Entry(ticker.nanos(), who, what));
    progress.accept(who + ": " + what);
  }

  List<Entry> entries() {
    return List.copyOf(entries);
  }
}
