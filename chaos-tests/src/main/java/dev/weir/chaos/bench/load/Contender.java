package dev.weir.chaos.bench.load;

/**
 * Weir or an alternative to it.
 *
 * @param name the name in the report
 */
public record Contender(String name, RequestSender requests) {}
