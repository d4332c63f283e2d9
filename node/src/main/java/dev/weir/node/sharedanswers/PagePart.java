package dev.weir.node.sharedanswers;

import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import java.util.Optional;

/**
 * The consecutive messages of a page that one read gets, with their own cursors.
 *
 * @param from start index, inclusive
 * @param to end index, exclusive
 */
public record PagePart(
    int from, int to, Optional<Slice.Before> older, Optional<Slice.After> newer, boolean partial) {

  /** Builds the read's page. Copies only references. */
  Page of(Page whole) {
    return new Page(whole.messages().subList(from, to), older, newer, partial);
  }
}
