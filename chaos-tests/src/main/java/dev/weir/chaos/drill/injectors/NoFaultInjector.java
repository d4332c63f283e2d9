package dev.weir.chaos.drill.injectors;

import dev.weir.chaos.evidence.FaultEvidence;

/** The injector for surges, where the load itself is the fault. */
public final class NoFaultInjector implements FaultInjector {

  @Override
  public FaultEvidence inject() {
    return new FaultEvidence("surge", true, "callers ask for more");
  }

  @Override
  public FaultEvidence check() {
    return inject();
  }

  @Override
  public FaultEvidence heal() {
    return new FaultEvidence("surge ends", true, "callers ask for as much as before");
  }

  @Override
  public void close() {
    // There is nothing to heal.
  }
}
