package dev.weir.client.ids;

import java.time.Duration;

/**
 * A granted lease of a whole worker number, which lets its holder generate 1,024 unique {@link
 * MessageId}s per millisecond.
 *
 * @param left its duration on the requester's ticker, counted from before the request was sent
 */
public record WorkerGrant(WorkerLease lease, Duration left) implements Grant {}
