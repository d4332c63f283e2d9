package dev.weir.messages;

import java.util.Optional;

/** Selects the part of a channel's history to read. Also serves as a page's cursor. */
public sealed interface Slice {

  /** The latest messages. */
  record Newest() implements Slice {}

  /** The latest messages below {@code id}, which need not exist. */
  record Before(MessageId id) implements Slice {}

  /**
   * The earliest messages above {@code id}, which need not exist.
   *
   * @param progress present in a {@link Page#newer} cursor while messages can still arrive late.
   *     The slice then also yields lower ids that were stored after that page was read
   */
  record After(MessageId id, Optional<Progress> progress) implements Slice {

    /** Selects only higher ids. */
    public After(MessageId id) {
      this(id, Optional.empty());
    }
  }

  /** Which of the recent messages a follower has received. Only the client implements it. */
  interface Progress {

    /** Its part of {@link Slice#token}. */
    String token();
  }

  /**
   * The latest messages above {@code id}, which need not exist, for a reader catching up. The page
   * runs from the channel's end downwards without gaps. If it is neither full nor partial, it holds
   * everything above {@code id}. Its older cursor continues through {@code id} and below. If the
   * page is empty, its newer cursor starts at {@code id}.
   */
  record Since(MessageId id) implements Slice {}

  /**
   * The messages around {@code id}: half of the limit, rounded up, at or below it, and the rest
   * above it.
   */
  record Around(MessageId id) implements Slice {}

  /**
   * Returns this slice as a string for a URL, header or cookie, of at most 400 characters. {@link
   * #parse} restores it in any process. The string holds no secret, and needs no signature.
   */
  default String token() {
    return SliceToken.format(this);
  }

  /**
   * Restores a slice. A restored {@link Page#newer} cursor misses no late message, but can repeat
   * some.
   *
   * @param token the result of {@link #token}
   * @throws WeirException INVALID_ARGUMENT for other text. Damage to a cursor's {@link Progress}
   *     fails its read with that code
   */
  static Slice parse(String token) {
    return SliceToken.parse(token);
  }

  static Slice newest() {
    return new Newest();
  }

  static Slice before(MessageId id) {
    return new Before(id);
  }

  static Slice after(MessageId id) {
    return new After(id);
  }

  static Slice since(MessageId id) {
    return new Since(id);
  }

  static Slice around(MessageId id) {
    return new Around(id);
  }
}
