package dev.weir.chaos.history;

import java.util.List;

/** What an operation did or attempted. */
public sealed interface Action {

  /**
   * An append, edit or deletion.
   *
   * @param version {@link Version#APPENDED}, the version of an edit, or {@link Version#DELETED}
   */
  record Write(long message, int version) implements Action {}

  /**
   * A read of a page or of one message.
   *
   * @param sightings in the order of the answer
   */
  record Read(Coverage coverage, List<Sighting> sightings) implements Action {

    public static final Read UNANSWERED = new Read(Coverage.NOTHING, List.of());

    public Read {
      sightings = List.copyOf(sightings);
    }
  }

  /** The session continues from the token of another session. */
  record TakeOver(int from) implements Action {}
}
