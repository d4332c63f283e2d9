package dev.weir.node.cql.routing;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.Version;
import com.datastax.oss.driver.api.core.metadata.Metadata;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.TokenMap;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.RelationMetadata;
import dev.weir.node.cql.statements.Partition;
import dev.weir.node.store.driver.DriverInternals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads the ring from a driver session's metadata, which follows the database's events. */
public final class DriverRing implements Ring {
  private final Supplier<Optional<CqlSession>> session;
  private final String datacenter;
  private final TabletReader tablets = new TabletReader();

  public DriverRing(CqlSession session, String datacenter) {
    this(() -> Optional.of(session), datacenter);
  }

  /** Creates a ring that is empty until its session has opened. */
  public DriverRing(Supplier<Optional<CqlSession>> session, String datacenter) {
    this.session = session;
    this.datacenter = datacenter;
  }

  private Metadata metadata() {
    return session.get().map(CqlSession::getMetadata).orElse(DriverInternals.emptyMetadata());
  }

  @Override
  public List<UUID> replicas(String keyspace, long token) {
    Metadata metadata = metadata();
    CqlIdentifier name = CqlIdentifier.fromInternal(keyspace);
    // The target database of a table copy may have any partitioner.
    Optional<TokenMap> tokens =
        metadata
            .getTokenMap()
            .filter(map -> map.getPartitionerName().equals(DriverInternals.MURMUR3_PARTITIONER));
    if (tokens.isEmpty()
        || metadata.getKeyspace(name).filter(each -> !each.isUsingTablets()).isEmpty()) {
      return List.of();
    }
    List<UUID> local = new ArrayList<>();
    // The driver's set keeps the order of the ring.
    for (Node node : tokens.orElseThrow().getReplicas(name, DriverInternals.token(token))) {
      UUID hostId = node.getHostId();
      if (hostId != null && datacenter.equals(node.getDatacenter())) {
        local.add(hostId);
      }
    }
    return local;
  }

  @Override
  public List<ColumnMetadata> partitionKey(String keyspace, String table) {
    CqlIdentifier name = CqlIdentifier.fromInternal(table);
    return metadata()
        .getKeyspace(CqlIdentifier.fromInternal(keyspace))
        .flatMap(known -> relationOf(known, name))
        .map(RelationMetadata::getPartitionKey)
        .orElse(List.of());
  }

  static Optional<RelationMetadata> relationOf(KeyspaceMetadata keyspace, CqlIdentifier name) {
    return keyspace
        .getTable(name)
        .map(RelationMetadata.class::cast)
        .or(() -> keyspace.getView(name));
  }

  @Override
  public boolean tryReadTablets(Partition partition, Tablets into) {
    return session.get().map(open -> tablets.tryRead(open, partition, into)).orElse(false);
  }

  @Override
  public Map<String, String> replication(String keyspace) {
    return metadata()
        .getKeyspace(CqlIdentifier.fromInternal(keyspace))
        .map(KeyspaceMetadata::getReplication)
        .orElse(Map.of());
  }

  @Override
  public Optional<Integer> oldestMajorRelease() {
    return metadata().getNodes().values().stream()
        .flatMap(node -> Stream.ofNullable(node.getCassandraVersion()))
        .map(Version::getMajor)
        .min(Integer::compare);
  }
}
