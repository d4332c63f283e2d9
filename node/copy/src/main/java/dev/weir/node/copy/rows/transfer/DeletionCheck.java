package dev.weir.node.copy.rows.transfer;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.TableReader;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.foundation.breaker.ProbingBreaker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Reads a copy's source again before rows or cells that it seems to lack are deleted from the
 * target. A quorum can miss a write that one replica has acknowledged, so the check reads all
 * replicas. Thread-safe.
 */
final class DeletionCheck {
  /** After a failed read of all replicas, repairs that can do without one skip it this long. */
  private static final Duration FIRST_REST = Duration.ofSeconds(5);

  private static final Duration MAX_REST = Duration.ofMinutes(1);

  private final TableReader source;
  private final BooleanSupplier quorumSuffices;
  private final ProbingBreaker allReplicas;

  DeletionCheck(TableReader source, BooleanSupplier quorumSuffices, CopyClock clock) {
    this.source = source;
    this.quorumSuffices = quorumSuffices;
    this.allReplicas = new ProbingBreaker(clock.nanoTime()::getAsLong, 1, FIRST_REST, MAX_REST);
  }

  /**
   * Reads the source's rows at ALL. While such reads fail, it uses LOCAL_QUORUM if every mirrored
   * write has reached a quorum. Call this after the read of the target.
   */
  List<Optional<TableRow>> look(List<KeyPrefix> keys, Runnable onRead) {
    boolean isAdmitted = allReplicas.tryAcquire();
    if (isAdmitted || !quorumSuffices.getAsBoolean()) {
      Runnable outcome = allReplicas::release;
      try {
        List<Optional<TableRow>> rows = source.look(keys, ConsistencyLevel.ALL, onRead);
        outcome = allReplicas::onSuccess;
        return rows;
      } catch (DatabaseFailure failure) {
        outcome = allReplicas::onFailure;
        if (!quorumSuffices.getAsBoolean()) {
          throw failure;
        }
      } finally {
        if (isAdmitted) {
          outcome.run();
        }
      }
    }
    // A write may have reached its quorum only since the first read.
    return source.look(keys, ConsistencyLevel.LOCAL_QUORUM, onRead);
  }
}
