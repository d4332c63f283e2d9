package dev.weir.client.protocol;

import java.util.Set;

/**
 * A part of the protocol that an end of a connection may not know. HELLO and WELCOME name the
 * features of their senders, see {@link Handshake}. An end uses a feature only if the other end has
 * named it. Later versions add constants.
 */
public enum Feature {

  /** {@link Reply.Ditto}: one frame answers several requests. */
  DITTO(1),

  /**
   * {@link dev.weir.messages.ImportInto} and {@link dev.weir.messages.ImportProgress}, and what
   * answers them.
   */
  IMPORTS(2),

  /**
   * {@link dev.weir.messages.NameChannels}, {@link dev.weir.messages.GetChannelNames} and its
   * answer.
   */
  CHANNEL_NAMES(3);

  /** Every feature that this version understands. */
  public static final Set<Feature> ALL = Set.of(values());

  private final int number;

  Feature(int number) {
    this.number = number;
  }

  /** On the wire, 1 to 255; never given to anything else. */
  public int number() {
    return number;
  }
}
