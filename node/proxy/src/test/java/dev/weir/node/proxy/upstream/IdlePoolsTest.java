package dev.weir.node.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.requests.Outcome;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.routing.Ring;
import dev.weir.node.proxy.statements.PreparedStatements;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The timeouts of the first statement after idleness are checked in time. */
class IdlePoolsTest {

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Activity activity = new Activity();
  private int ticks;

  private void pass(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  @Test
  void aCall_wakesItsLoopsTimer_andKeepsItAwake() {
    channel.freezeTime();
    activity.endPeriod();
    activity.endPeriod();
    try (DatabasePools pools = pools()) {
      pass(0);
      pools
          .local()
          .calls()
          .add(
              new DatabasePools.Running(OwnRequest.use(4, "idle")) {
                @Override
                void onOutcome(Attempt attempt, Outcome<Frame> outcome) {}

                @Override
                void tick() {
                  ticks++;
                }
              });

      for (int period = 0; period < 5; period++) {
        pass(100);
        activity.endPeriod();
      }

      assertThat(ticks).isEqualTo(5);
    }
  }

  private DatabasePools pools() {
    return new DatabasePools(
        new Database(
            "",
            List::of,
            Optional.empty(),
            false,
            new RetryBudget(0),
            Ring.UNKNOWN,
            Optional.empty()),
        new DatabasePools.Limits(Duration.ofSeconds(1), 1, _ -> 1, FailurePolicy.PERSIST),
        new PreparedStatements(1, () -> {}),
        new DatabasePools.Counts(() -> {}, () -> {}),
        EventLoops.simulated(List.of(channel.eventLoop()), Bootstrap::new),
        () -> 0,
        activity);
  }
}
