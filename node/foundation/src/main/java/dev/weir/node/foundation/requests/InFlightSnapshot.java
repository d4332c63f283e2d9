package dev.weir.node.foundation.requests;

/**
 * A snapshot of the work in progress in a node. A flight is one running query and the coalesced
 * reads that wait for it.
 *
 * @param connections open connections
 * @param waiters reads that wait for a flight
 * @param flights flights with waiters
 * @param fullest reads that joined the largest flight, including cancelled ones
 * @param requests requests sent to the database or to another node
 * @param failoverRequests requests that no region has answered yet
 * @param database requests running at the local database
 */
public record InFlightSnapshot(
    int connections,
    int waiters,
    int flights,
    int fullest,
    int requests,
    int failoverRequests,
    int database) {}
