package dev.weir.messages;

/** Selects the part of a channel's history to read. Also serves as a page's cursor. */
public sealed interface Slice {

  /** The latest messages. */
  record Newest() implements Slice {}

  /** The latest messages below {@code id}, which need not exist. */
  record Before(MessageId id) implements Slice {}

  /**
   * The earliest messages above {@code id}, which need not exist. As a {@link Page#newer} cursor,
   * it also yields lower ids that were stored after that page was read.
   */
  record After(MessageId id) implements Slice {}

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
