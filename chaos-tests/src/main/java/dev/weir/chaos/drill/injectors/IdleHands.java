package dev.weir.chaos.drill.injectors;

import dev.weir.chaos.evidence.Evidence;

/** The injector for surges, where the load itself is the fault. */
public final class IdleHands implements Hands {

  @Override
  public Evidence inject() {
    return new Evidence("surge", true, "callers ask for more");
  }

  @Override
  public Evidence check() {
    return inject();
  }

  @Override
  public Evidence heal() {
    return new Evidence("surge ends", true, "callers ask for as much as before");
  }

  @Override
  public Evidence cold() {
    return new Evidence("cold", false, "a surge starts no nodes anew");
  }

  @Override
  public void close() {
    // There is nothing to heal.
  }
}
