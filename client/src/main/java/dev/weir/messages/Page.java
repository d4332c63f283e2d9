package dev.weir.messages;

import java.util.List;
import java.util.Optional;

/**
 * A part of a channel's history, without gaps or duplicates between its first and last message.
 *
 * @param messages newest first for every slice; may be empty
 * @param older the cursor towards the past, which neither repeats nor skips messages. Empty if the
 *     node knows that nothing older exists; otherwise it may still lead to a final empty page.
 *     After a complete {@link Slice.Since} page, it continues at that slice's id
 * @param newer the cursor towards the present; poll it to follow the channel. Empty only if the
 *     channel is empty. A slow write can store a message behind this cursor. The next page includes
 *     such messages if they were stored within two minutes of their id's time. That needs this
 *     cursor or its {@link Slice#token}, and not only its id. Late messages come last in the list,
 *     and {@code older} ignores them
 * @param partial whether a node limit on rows, bytes, queries or time ended the page early. The
 *     cursors then lead to more, even if the page is empty
 */
public record Page(
    List<Message> messages,
    Optional<Slice.Before> older,
    Optional<Slice.After> newer,
    boolean partial)
    implements Answer {

  /** The maximum total size of a page's bodies, so that it fits in a frame. */
  public static final int MAX_BYTES = 768 * 1024;

  /** The page of a channel without messages. */
  public static final Page EMPTY = new Page(List.of(), Optional.empty(), Optional.empty(), false);

  public Page {
    messages = List.copyOf(messages);
  }

  /**
   * Compares {@code newer} only by its id. Its progress can hold the time of the read, so two reads
   * of an unchanged channel would otherwise give different pages.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof Page page && contents().equals(page.contents());
  }

  @Override
  public int hashCode() {
    return contents().hashCode();
  }

  private List<Object> contents() {
    return List.of(messages, older, newer.map(Slice.After::id), partial);
  }
}
