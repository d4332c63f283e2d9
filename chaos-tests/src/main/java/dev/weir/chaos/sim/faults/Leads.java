package dev.weir.chaos.sim.faults;

import dev.weir.chaos.evidence.Lead;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.messages.Explanation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/** Records the node and epoch of each flight from the explanations of answers (I10). */
public final class Leads implements ObjLongConsumer<Explanation> {

  private final Stage stage;
  private final List<Lead> leads = new ArrayList<>();

  public Leads(Stage stage) {
    this.stage = stage;
  }

  @Override
  public void accept(Explanation how, long askedNanos) {
    Explanation.Step last = how.steps().getLast();
    // The ages add up, because a joined flight may itself have joined an older one.
    long ageMicros = how.steps().stream().mapToLong(Explanation.Step::ageMicros).sum();
    long nanos = askedNanos - TimeUnit.MICROSECONDS.toNanos(ageMicros);
    for (SimNode node : stage.nodes()) {
      if (node.config().identity().node().equals(last.node()) && node.startedNanos() < nanos) {
        last.epoch().ifPresent(epoch -> leads.add(new Lead(stage.incarnation(node), epoch, nanos)));
      }
    }
  }

  /** The flights, each with its earliest possible start time. */
  public List<Lead> all() {
    return List.copyOf(leads);
  }
}
