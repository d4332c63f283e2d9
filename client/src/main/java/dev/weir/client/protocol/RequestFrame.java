package dev.weir.client.protocol;

import java.time.Duration;

/**
 * One frame from a client.
 *
 * @param id chosen by the client, unique among the connection's requests in flight
 * @param left the time until the deadline, in whole milliseconds on the wire; zero means expired
 */
public record RequestFrame(long id, Duration left, Query query) {}
