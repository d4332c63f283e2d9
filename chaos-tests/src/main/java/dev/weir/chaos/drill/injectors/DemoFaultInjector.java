package dev.weir.chaos.drill.injectors;

import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.demo.ControlClient;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.FaultMode;
import dev.weir.chaos.evidence.FaultEvidence;
import dev.weir.messages.Ticker;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Injects faults through a demo's control socket. The demo heals them if this process dies. */
public final class DemoFaultInjector implements FaultInjector {

  private static final String WELL = "all is well";

  private final ControlClient demo;
  private final DrillSpec spec;
  private final List<String> others;
  private final DemoCommands orders;
  private final Ticker ticker;
  private boolean harmed;

  public DemoFaultInjector(ControlClient demo, DemoCommands orders, Ticker ticker) {
    this.demo = demo;
    this.spec = orders.spec();
    this.others = orders.others();
    this.orders = orders;
    this.ticker = ticker;
  }

  @Override
  public FaultEvidence inject() {
    List<String> all = orders.all();
    demo.send("expire " + Math.max(1, spec.timing().expiry().toSeconds()));
    harmed = true;
    String told = "";
    for (String order : all) {
      told = demo.send(order);
    }
    String what = String.join(", ", all);
    boolean isOver = spec.mode() == FaultMode.GRACEFUL;
    return new FaultEvidence(what, isOver || !told.equals(WELL), isOver ? "all serve again" : told);
  }

  @Override
  public FaultEvidence check() {
    String told = demo.send("check");
    return new FaultEvidence("check", !told.equals(WELL) && !told.contains("still pass"), told);
  }

  @Override
  public FaultEvidence heal() {
    AtomicReference<String> told = new AtomicReference<>(demo.send("heal"));
    harmed = false;
    // Under load, a restarted process may not answer at once.
    boolean isWell =
        Eventually.holdsWithin(
            spec.timing().patience(),
            () -> {
              if (!told.get().equals(WELL)) {
                told.set(demo.send("check"));
              }
              return told.get().equals(WELL);
            },
            ticker);
    return new FaultEvidence("heal", isWell, told.get());
  }

  @Override
  public FaultEvidence restartSurvivors() {
    String told = "";
    for (String other : others) {
      told = demo.send("restart " + other);
    }
    return new FaultEvidence("restart " + String.join(", ", others), told.equals(WELL), told);
  }

  @Override
  public void close() {
    if (harmed) {
      heal();
    }
  }
}
