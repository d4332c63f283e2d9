package dev.weir.chaos.bench.load;

import dev.weir.messages.Ticker;
import java.time.Duration;

/** Decides when requests are sent. */
public sealed interface Load permits ClosedLoad, OpenLoad {

  /** Sends requests for {@code time} and blocks until all have ended. */
  Sample run(Requests requests, Duration time, Ticker ticker);

  /** Returns the load that warms a server fastest for this one. */
  default Load warming() {
    return this;
  }
}
