package dev.weir.client;

import dev.weir.messages.Token;

/**
 * A session token with its arrival time, which decides when it expires.
 *
 * @param atNanos ticker time; no earlier than the token's creation, as far as clocks agree
 */
record TimedToken(Token token, long atNanos) {}
