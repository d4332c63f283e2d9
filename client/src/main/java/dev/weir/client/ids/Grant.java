package dev.weir.client.ids;

import java.time.Duration;

/**
 * A granted lease of a whole worker number, or of an eighth of its ids. The number lets a process
 * generate unique {@link MessageId}s without coordination.
 */
public sealed interface Grant permits WorkerGrant, EighthGrant {

  /** The worker number and the period. */
  WorkerLease lease();

  /** The duration on the requester's ticker, counted from before the request was sent. */
  Duration left();
}
