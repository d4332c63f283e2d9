package dev.weir.node.store;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the database can serve: Weir's tables exist and the last probe found a quorum.
 * Latency is not considered. Thread-safe.
 */
final class DatabaseAvailability {

  private final CqlSession session;
  private final String keyspace;
  private volatile Optional<String> shortage = Optional.empty();

  /** Tells a dropped keyspace from metadata that the driver never loaded. */
  private volatile boolean wasThere;

  DatabaseAvailability(CqlSession session, String keyspace) {
    this.session = session;
    this.keyspace = keyspace;
  }

  /** Records a probe's result. A timeout says nothing about the replica count and is ignored. */
  void probed(@Nullable Throwable failure) {
    if (failure == null) {
      shortage = Optional.empty();
    } else if (DriverErrors.rootOf(failure) instanceof UnavailableException missing) {
      shortage = Optional.of(DriverErrors.tooFewReplicas(missing));
    }
  }

  /** Describes the missing replicas, if the last probe found no quorum. */
  Optional<String> shortage() {
    return shortage;
  }

  /** Describes a missing keyspace or table, according to the driver's live metadata. */
  Optional<String> missing() {
    Optional<KeyspaceMetadata> known = session.getMetadata().getKeyspace(keyspace);
    if (known.isEmpty()) {
      return wasThere
          ? Optional.of("keyspace '%s' is missing".formatted(keyspace))
          : Optional.empty();
    }
    wasThere = true;
    return SchemaMigrations.TABLES.stream()
        .filter(table -> known.get().getTable(table).isEmpty())
        .findFirst()
        .map(table -> SchemaMigrations.missing(keyspace, table));
  }
}
