package dev.weir.node.chat.ids;

import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.client.transport.Ground;
import dev.weir.messages.Deadline;
import dev.weir.node.chat.store.lease.WorkerLeases;
import dev.weir.node.region.failover.RegionClients;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Keeps a node's message ids unique. It leases worker numbers to clients, and one to the node
 * itself, with which the node generates ids. Thread-safe.
 */
public final class WorkerNumbers implements AutoCloseable {
  private final ScheduledExecutorService thread;
  private final WorkerLeaseService leases;
  private final ServerSideMessageIds ids;

  /**
   * Starts to lease the node's own number.
   *
   * @param thread {@link #close} shuts it down
   */
  public WorkerNumbers(
      WorkerLeases numbers,
      RegionClients remotes,
      Duration clockDrift,
      ScheduledExecutorService thread,
      Ground ground,
      MeterRegistry registry) {
    this.thread = thread;
    this.leases = new WorkerLeaseService(numbers, thread, ground.ticker(), registry);
    var source = new OwnLeaseSource(numbers, remotes, leases);
    this.ids = new ServerSideMessageIds(ground, source, thread, clockDrift);
  }

  public WorkerLeaseService leases() {
    return leases;
  }

  public ServerSideMessageIds ids() {
    return ids;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  /**
   * Leases this node's own worker number from the local region, or else from a remote one. Only
   * this lease crosses regions, so lease requests cannot loop.
   */
  private record OwnLeaseSource(
      WorkerLeases numbers, RegionClients regionClients, WorkerLeaseService leases)
      implements OwnWorkerLease.Source {

    @Override
    public CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept, Deadline deadline) {
      return leases.counted(
          numbers
              .leaseForNode(holder, kept, deadline)
              .exceptionallyCompose(
                  failure -> regionClients.lease(holder, kept, deadline, failure)),
          deadline);
    }

    @Override
    public CompletionStage<Void> end(UUID holder, WorkerLease rest, Deadline deadline) {
      return numbers.end(holder, rest, deadline);
    }
  }
}
