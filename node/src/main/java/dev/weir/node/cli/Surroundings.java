package dev.weir.node.cli;

import dev.weir.messages.Ticker;
import java.time.Clock;
import java.time.InstantSource;
import java.util.Map;

/**
 * The parts of the process that tests replace.
 *
 * @param clock resolves relative times such as {@code 2h ago}
 */
record Surroundings(
    Streams streams,
    Map<String, String> environment,
    InstantSource clock,
    Ticker ticker,
    Connector connector,
    Interrupts interrupts) {

  static Surroundings ofProcess() {
    return new Surroundings(
        Streams.ofProcess(),
        System.getenv(),
        Clock.systemUTC(),
        System::nanoTime,
        ClientConnection::connect,
        new Interrupts());
  }
}
