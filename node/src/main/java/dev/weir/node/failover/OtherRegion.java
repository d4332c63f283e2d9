package dev.weir.node.failover;

import dev.weir.messages.RequestHandler;

/**
 * Another region.
 *
 * @param number in message ids and tokens, 0 to 7
 * @param handler its nodes
 */
public record OtherRegion(int number, RequestHandler handler) {}
