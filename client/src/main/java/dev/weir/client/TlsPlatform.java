package dev.weir.client;

import dev.weir.client.tls.Tls;
import dev.weir.messages.Ticker;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Wraps a platform so that its sockets use TLS. */
record TlsPlatform(Ground ground, Tls tls) implements Ground {

  @Override
  public Ticker ticker() {
    return ground.ticker();
  }

  @Override
  public InstantSource wall() {
    return ground.wall();
  }

  @Override
  public RandomGenerator random() {
    return ground.random();
  }

  @Override
  public Executor spare() {
    return ground.spare();
  }

  @Override
  public Names names() {
    return ground.names();
  }

  @Override
  public Driver driver(Turns turns) {
    return new TlsLoopDriver(ground, tls, turns);
  }
}
