package dev.weir.chaos.bench.harm;

import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.admission.AdmissionControl;
import dev.weir.node.admission.AdmissionLimits;
import dev.weir.node.admission.GateKey;
import dev.weir.node.admission.Port;
import dev.weir.node.admission.Priority;
import dev.weir.node.admission.Work;
import dev.weir.node.foundation.requests.DatabaseShard;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A fleet in virtual time, behind the real admission control of some Weir nodes. The first node
 * owns the hot partition.
 */
final class VirtualFleet implements Timeline, FlowRun.Path {

  private static final int CONNECTIONS = 18;
  private static final WeirException TIMED_OUT =
      new WeirException(ErrorCode.DEADLINE_EXCEEDED, "timed out");

  /** Weir takes every caller for the Java driver. */
  private static final long ASSUMED_TIMEOUT_NANOS = Timeline.millisToNanos(2_000);

  private final EventQueue events =
      new EventQueue(failure -> {
        throw new AssertionError(failure);
      });
  private final List<AdmissionControl> weirs;
  private final RandomGenerator random = new SplittableRandom(Long.getLong("weir.test.seed", 1));
  private final RandomGenerator seeds = new SplittableRandom(random.nextLong());
  private final int[] busy;
  final FleetModel model;

  /** Without Weir nodes, this is the direct path. */
  VirtualFleet(int nodes, int shards, int weirNodes) {
    model = new FleetModel(nodes, shards, this);
    busy = new int[nodes];
    var dependencies = new AdmissionControl.Dependencies(this::nanos, new Random(1), (_, _) -> {});
    weirs =
        Stream.generate(() ->
                AdmissionControl.withoutNativePort(
                    new AdmissionLimits(4_096, true, 32, 1, 0), dependencies))
            .limit(weirNodes)
            .toList();
    tick();
  }

  private void tick() {
    weirs.forEach(AdmissionControl::tick);
    after(Timeline.millisToNanos(20), this::tick);
  }

  @Override
  public long nanos() {
    return events.nanos();
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    events.after(delayNanos, task);
  }

  List<FlowRun> run(Workload workload) {
    model.heal();
    run(Workload.LEAD_IN, 2);
    workload.disturb(model, this);
    return run(workload.flows, workload.seconds);
  }

  List<FlowRun> run(List<Flow> flows, int seconds) {
    List<FlowRun> runs =
        flows.stream()
            .map(flow -> new FlowRun(flow, model, this, this, seeds.nextLong()).start(seconds))
            .toList();
    events.runUntil(nanos() + Timeline.millisToNanos(1_000.0 * seconds) + ASSUMED_TIMEOUT_NANOS);
    return runs;
  }

  @Override
  public void send(FlowRun run, long key, Consumer<Boolean> ended) {
    long sentNanos = nanos();
    if (weirs.isEmpty()) {
      query(run, key, sentNanos, ended);
      return;
    }
    Flow flow = run.flow;
    DatabaseShard shard =
        flow.kind().hasPartition()
            ? new DatabaseShard("db-" + model.firstReplica(key), model.shard(key))
            : DatabaseShard.UNKNOWN;
    var gate = new GateKey(shard, "app", flow.kind().isWrite(), flow.spansRegions());
    weirs
        .get(flow.keys() == Flow.Keys.HOT ? 0 : random.nextInt(weirs.size()))
        .run(
            new Statement(flow, key, gate, random.nextInt(CONNECTIONS), sentNanos),
            reply ->
                query(
                    run,
                    key,
                    sentNanos,
                    succeeded ->
                        reply.accept(succeeded ? flow : null, succeeded ? null : TIMED_OUT)),
            (_, failure) -> ended.accept(failure == null));
  }

  /** The less busy of two replicas coordinates, as with a driver. */
  private void query(FlowRun run, long key, long sentNanos, Consumer<Boolean> ended) {
    int first = model.firstReplica(key);
    int drawn = random.nextInt(FleetModel.REPLICAS);
    int one = (first + drawn) % model.nodes;
    int other = (first + (drawn + 1) % FleetModel.REPLICAS) % model.nodes;
    int coordinator = busy[other] < busy[one] ? other : one;
    busy[coordinator]++;
    run.onReachedDatabase(sentNanos);
    model.run(
        run.flow,
        key,
        coordinator,
        random,
        succeeded -> {
          busy[coordinator]--;
          ended.accept(succeeded);
        });
  }

  private record Statement(Flow flow, long key, GateKey gate, Object caller, long sentNanos)
      implements Work<Object> {
    @Override
    public Port port() {
      return Port.CQL;
    }

    @Override
    public Name name() {
      return new Name("app.load", "(" + key + ")");
    }

    @Override
    public boolean isWrite() {
      return flow.kind().isWrite();
    }

    @Override
    public Priority priority() {
      return Priority.HOME;
    }

    @Override
    public String callerName() {
      return flow.name();
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public long leftNanos(long nowNanos) {
      return sentNanos + ASSUMED_TIMEOUT_NANOS - nowNanos;
    }

    @Override
    public long fingerprint() {
      return 2L * flow.kind().name().hashCode() + (flow.spansRegions() ? 1 : 0);
    }

    @Override
    public boolean hasPartition() {
      return flow.kind().hasPartition();
    }

    @Override
    public void onQueued() {}
  }
}
