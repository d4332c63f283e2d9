package dev.weir.chaos.history;

/**
 * A message that a read returned.
 *
 * @param version decoded from its content; {@link Version#FOREIGN} if that content was never
 *     written
 */
public record Sighting(long message, int version) {}
