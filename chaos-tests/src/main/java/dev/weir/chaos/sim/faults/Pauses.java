package dev.weir.chaos.sim.faults;

import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.kernel.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Faults that pause a process or its timers. */
final class Pauses {

  private Pauses() {}

  /** Tracks the paused hosts and resumes them on healing. */
  private abstract static class Standing extends Trouble {

    private final List<Host> standing = new ArrayList<>();
    private long delayed;

    Standing(Stage stage, PlannedFault plan) {
      super(stage, plan);
    }

    abstract void halt(Host host);

    abstract void goOn(Host host);

    /**
     * Applies {@code work} to a random running node, once there is one, and schedules the next
     * round.
     */
    final void eachTime(long againNanos, Consumer<Host> work) {
      List<SimNode> running =
          stage.nodes().stream().filter(node -> node.core().isPresent()).toList();
      if (running.isEmpty()) {
        later(between(200, 500), this::start);
      } else {
        SimNode node = any(running);
        touch(node.region());
        work.accept(node.host());
        later(againNanos, this::start);
      }
    }

    final void halt(Host host, long nanos) {
      if (host.isUp()) {
        long before = host.delayed();
        standing.add(host);
        halt(host);
        agenda.after(
            nanos,
            () -> {
              if (standing.remove(host)) {
                delayed += host.delayed() - before;
                goOn(host);
              }
            });
      }
    }

    @Override
    void stop() {
      for (Host host : List.copyOf(standing)) {
        delayed++;
        standing.remove(host);
        goOn(host);
      }
    }

    @Override
    boolean isConfined() {
      return true;
    }

    @Override
    public long fired() {
      return delayed;
    }
  }

  /** F4: freezes a node for 1 to 60 s. */
  static final class Long extends Standing {

    Long(Stage stage, PlannedFault plan) {
      super(stage, plan);
    }

    @Override
    void start() {
      eachTime(between(5_000, 40_000), host -> halt(host, between(1_000, 60_000)));
    }

    @Override
    void halt(Host host) {
      host.freeze();
    }

    @Override
    void goOn(Host host) {
      host.thaw();
    }
  }

  /** F5: pauses a node in bursts, for 0.2 to 5 s each time. */
  static final class Short extends Standing {

    Short(Stage stage, PlannedFault plan) {
      super(stage, plan);
    }

    @Override
    void start() {
      eachTime(between(5_000, 30_000), host -> burst(host, 1 + random.nextInt(5)));
    }

    private void burst(Host host, int left) {
      long pause = between(200, 5_000);
      halt(host, pause);
      if (left > 1) {
        later(pause + between(20, 1_000), () -> burst(host, left - 1));
      }
    }

    @Override
    void halt(Host host) {
      host.freeze();
    }

    @Override
    void goOn(Host host) {
      host.thaw();
    }
  }

  /** F19: stalls only a node's timers. */
  static final class Timers extends Standing {

    Timers(Stage stage, PlannedFault plan) {
      super(stage, plan);
    }

    @Override
    void start() {
      eachTime(between(1_000, 10_000), host -> halt(host, between(50, 4_000)));
    }

    @Override
    void halt(Host host) {
      host.stallTimers();
    }

    @Override
    void goOn(Host host) {
      host.resumeTimers();
    }
  }
}
