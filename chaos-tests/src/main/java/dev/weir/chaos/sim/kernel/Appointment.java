package dev.weir.chaos.sim.kernel;

import org.jspecify.annotations.Nullable;

/** A cancellable task in the event queue. */
public final class Appointment {

  final long nanos;
  final long number;
  final @Nullable Host host;
  final int life;
  final boolean timer;
  private @Nullable Runnable task;

  Appointment(
      long nanos, long number, @Nullable Host host, boolean timer, @Nullable Runnable task) {
    this.nanos = nanos;
    this.number = number;
    this.host = host;
    this.life = host == null ? 0 : host.life();
    this.timer = timer;
    this.task = task;
  }

  public void cancel() {
    task = null;
  }

  public boolean isPending() {
    return task != null;
  }

  void run() {
    Runnable due = task;
    task = null;
    if (due != null) {
      due.run();
    }
  }

  boolean isBefore(Appointment other) {
    return nanos < other.nanos || (nanos == other.nanos && number < other.number);
  }
}
