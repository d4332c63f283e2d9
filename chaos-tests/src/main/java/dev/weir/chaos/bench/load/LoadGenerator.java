package dev.weir.chaos.bench.load;

import dev.weir.messages.Ticker;
import java.time.Duration;

/** Decides when requests are sent. */
public sealed interface LoadGenerator permits ClosedLoopLoad, OpenLoopLoad {

  /** Sends requests for {@code time} and blocks until all have ended. */
  RoundResult run(RequestSender requests, Duration time, Ticker ticker);

  /** Returns the load that warms a server fastest for this one. */
  default LoadGenerator warming() {
    return this;
  }
}
