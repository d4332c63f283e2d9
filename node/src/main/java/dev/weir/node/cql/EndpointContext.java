package dev.weir.node.cql;

import dev.weir.messages.Ticker;
import dev.weir.node.admission.SharedStage;
import dev.weir.node.cql.discovery.CqlTopology;
import dev.weir.node.cql.mirror.Mirror;
import dev.weir.node.cql.rules.Rules;
import dev.weir.node.cql.statements.PreparedStatements;
import dev.weir.node.cql.statistics.StatementStatistics;
import dev.weir.node.cql.upstream.Database;
import dev.weir.node.cql.upstream.DatabasePools;
import dev.weir.node.cql.upstream.OtherRegions;
import dev.weir.node.cql.upstream.PeerPools;
import dev.weir.node.foundation.requests.RequestObservers;
import java.time.InstantSource;
import java.util.function.Supplier;

/** What all connections of an endpoint share. Every part is thread-safe. */
record EndpointContext(
    CqlConfig config,
    DriverAccess access,
    Database database,
    SharedStage stages,
    DatabasePools pools,
    PeerPools peers,
    OtherRegions regions,
    Supplier<CqlTopology> topology,
    PreparedStatements prepared,
    Mirror mirror,
    SharedReads sharedReads,
    HotPartitions hotPartitions,
    StatementStatistics statistics,
    Rules rules,
    BufferBudget buffers,
    CqlMetrics metrics,
    RequestObservers observers,
    Ticker ticker,
    InstantSource wall) {}
