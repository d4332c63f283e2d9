package dev.weir.node.proxy.steps;

import com.datastax.oss.protocol.internal.ProtocolConstants.Version;
import dev.weir.node.foundation.eventloops.BatchTicker;
import dev.weir.node.foundation.requests.RequestObservers;
import dev.weir.node.proxy.batch.WriteCoalescer;
import dev.weir.node.proxy.coalesce.CoalescingStep;
import dev.weir.node.proxy.config.CqlConfig;
import dev.weir.node.proxy.discovery.CqlTopology;
import dev.weir.node.proxy.frontend.BufferBudget;
import dev.weir.node.proxy.frontend.ConnectionPermits;
import dev.weir.node.proxy.frontend.DriverAccess;
import dev.weir.node.proxy.frontend.FailedLogins;
import dev.weir.node.proxy.mirror.Mirror;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.rules.Rules;
import dev.weir.node.proxy.statements.PreparedStatements;
import dev.weir.node.proxy.statistics.CqlMetrics;
import dev.weir.node.proxy.statistics.HotPartitions;
import dev.weir.node.proxy.statistics.StatementStatistics;
import dev.weir.node.proxy.upstream.Checks;
import dev.weir.node.proxy.upstream.Database;
import dev.weir.node.proxy.upstream.DatabasePools;
import dev.weir.node.proxy.upstream.OtherRegions;
import dev.weir.node.proxy.upstream.PeerPools;
import dev.weir.node.region.admission.SharedStages;
import io.netty.channel.Channel;
import java.time.InstantSource;
import java.util.function.Supplier;

/** What all connections of an endpoint share. Every part is thread-safe. */
public record EndpointContext(
    CqlConfig config,
    DriverAccess access,
    Database database,
    SharedStages stages,
    ConnectionPermits<Channel> permits,
    DatabasePools pools,
    Checks checks,
    PeerPools peers,
    OtherRegions regions,
    Supplier<CqlTopology> topology,
    PreparedStatements prepared,
    Mirror mirror,
    CoalescingStep coalescing,
    WriteCoalescer writes,
    HotPartitions hotPartitions,
    StatementStatistics statistics,
    Rules rules,
    BufferBudget buffers,
    CqlMetrics metrics,
    FailedLogins failedLogins,
    RequestObservers observers,
    BatchTicker ticker,
    InstantSource wall) {

  /** The first major release of Cassandra with protocol version 5. ScyllaDB reports 3.0.8. */
  private static final int RELEASE_WITH_VERSION_5 = 4;

  /**
   * The highest protocol version that the endpoint offers. Version 5 needs database release 4.0 or
   * later, or {@code cql.always-protocol-5}. With version 5, the Java driver 3.11 ignores each
   * restarted node that reports an older release.
   */
  public int greatestVersion() {
    boolean fits =
        database
            .ring()
            .oldestMajorRelease()
            .map(major -> major >= RELEASE_WITH_VERSION_5)
            .orElseGet(() -> !regions.isScylla());
    return fits || config.alwaysVersion5() ? Frame.GREATEST_VERSION : Version.V4;
  }
}
