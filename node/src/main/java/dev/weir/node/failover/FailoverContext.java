package dev.weir.node.failover;

import dev.weir.messages.Ticker;
import dev.weir.node.budget.RetryBudget;
import java.util.List;
import java.util.Set;

/**
 * State shared by all requests in the failover stage.
 *
 * @param remotes the remote regions in failover order
 * @param inFlight all requests without an outcome
 */
record FailoverContext(
    GuardedLocalRegion local,
    List<GuardedRemoteRegion> remotes,
    FailoverSettings settings,
    RetryBudget budget,
    Ticker ticker,
    FailoverEvents events,
    Set<FailoverRequest<?>> inFlight) {}
