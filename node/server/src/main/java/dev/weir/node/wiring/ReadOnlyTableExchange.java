package dev.weir.node.wiring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import dev.weir.node.cql.mirror.Mirror;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.ownership.SharedValue;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Passes the tables of finished copies to the region's endpoints that cannot read Weir's keyspace:
 * proxies, and nodes that have started without it. They would otherwise take writes that no target
 * gets.
 *
 * @param stored the tables as this node has read them from the database
 */
record ReadOnlyTableExchange(
    SharedValue shared, Supplier<Optional<Set<String>>> stored, Mirror mirror) {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Exchanges the tables now, and then until the result is closed. */
  PeriodicTask start() {
    exchange();
    return PeriodicTask.start("weir-read-only-tables", INTERVAL, INTERVAL, this::exchange);
  }

  private void exchange() {
    Set<String> known = new String(shared.get(), UTF_8).lines().collect(toSet());
    Set<String> own = stored.get().orElse(null);
    if (own == null) {
      mirror.setReadOnly(known);
    } else if (!own.equals(known)) {
      var _ = shared.put(own.stream().sorted().collect(joining("\n")).getBytes(UTF_8));
    }
  }
}
