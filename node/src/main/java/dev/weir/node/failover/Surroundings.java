package dev.weir.node.failover;

import dev.weir.messages.Ticker;
import dev.weir.node.budget.RetryBudget;
import java.util.List;
import java.util.Set;

/**
 * State shared by all requests in the failover stage.
 *
 * @param peers the remote regions in failover order
 * @param underWay all requests without an outcome
 */
record Surroundings(
    Home home,
    List<Peer> peers,
    FailoverSettings settings,
    RetryBudget budget,
    Ticker ticker,
    FailoverEvents events,
    Set<Journey<?>> underWay) {}
