package dev.weir.client.protocol;

import java.util.Set;

/**
 * An optional part of the protocol. HELLO and WELCOME list their sender's features; see {@link
 * Handshake}. Each side uses a feature only if the other side has listed it. Later versions add
 * constants.
 */
public enum Feature {

  /** {@link Reply.Ditto}: one frame answers several requests. */
  DITTO(1),

  /**
   * {@link dev.weir.messages.ImportInto}, {@link dev.weir.messages.ImportProgress} and their
   * answers.
   */
  IMPORTS(2),

  /**
   * {@link dev.weir.messages.NameChannels}, {@link dev.weir.messages.GetChannelNames} and its
   * answer.
   */
  CHANNEL_NAMES(3),

  /** {@link dev.weir.messages.AppendBatches} and {@link dev.weir.messages.FindUsedChannels}. */
  BULK_IMPORT(4),

  /** {@link Reply.LeasedEighth}: eight clients can generate message ids with one worker number. */
  EIGHTHS(5);

  /** Every feature that this version understands. */
  public static final Set<Feature> ALL = Set.of(values());

  private final int number;

  Feature(int number) {
    this.number = number;
  }

  /** The wire value, 1 to 255. Numbers are never reused. */
  public int number() {
    return number;
  }
}
