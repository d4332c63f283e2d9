package dev.weir.node.cql.routing;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.Version;
import com.datastax.oss.driver.api.core.metadata.Metadata;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.TokenMap;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.RelationMetadata;
import com.datastax.oss.driver.internal.core.metadata.DefaultMetadata;
import com.datastax.oss.driver.internal.core.metadata.token.Murmur3Token;
import com.datastax.oss.driver.internal.core.metadata.token.Murmur3TokenFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads the ring from a driver session's metadata, which follows the database's events. */
public final class DriverRing implements Ring {
  private final Supplier<Metadata> session;
  private final String datacenter;

  public DriverRing(Supplier<Metadata> session, String datacenter) {
    this.session = session;
    this.datacenter = datacenter;
  }

  /** Returns a ring that is empty until its session has opened. */
  public static DriverRing ofPending(Supplier<Optional<Metadata>> session, String datacenter) {
    return new DriverRing(() -> session.get().orElse(DefaultMetadata.EMPTY), datacenter);
  }

  @Override
  public List<UUID> replicas(String keyspace, long token) {
    Metadata metadata = session.get();
    CqlIdentifier name = CqlIdentifier.fromInternal(keyspace);
    // A copy's target may have any partitioner.
    Optional<TokenMap> tokens =
        metadata
            .getTokenMap()
            .filter(map -> map.getPartitionerName().equals(Murmur3TokenFactory.PARTITIONER_NAME));
    if (tokens.isEmpty()
        || metadata.getKeyspace(name).filter(each -> !each.isUsingTablets()).isEmpty()) {
      return List.of();
    }
    List<UUID> local = new ArrayList<>();
    // The driver's set keeps the order of the ring.
    for (Node node : tokens.orElseThrow().getReplicas(name, new Murmur3Token(token))) {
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
    return session
        .get()
        .getKeyspace(CqlIdentifier.fromInternal(keyspace))
        .flatMap(known ->
            known
                .getTable(name)
                .map(RelationMetadata::getPartitionKey)
                .or(() -> known.getView(name).map(RelationMetadata::getPartitionKey)))
        .orElse(List.of());
  }

  @Override
  public Map<String, String> replication(String keyspace) {
    return session
        .get()
        .getKeyspace(CqlIdentifier.fromInternal(keyspace))
        .map(KeyspaceMetadata::getReplication)
        .orElse(Map.of());
  }

  @Override
  public Optional<Integer> oldestMajorRelease() {
    return session.get().getNodes().values().stream()
        .flatMap(node -> Stream.ofNullable(node.getCassandraVersion()))
        .map(Version::getMajor)
        .min(Integer::compare);
  }
}
