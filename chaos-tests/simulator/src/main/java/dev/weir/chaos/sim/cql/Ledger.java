package dev.weir.chaos.sim.cql;

import dev.weir.chaos.checker.evidence.InvariantBreach;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cql.Request.Outcome;
import dev.weir.chaos.sim.cql.ScriptedDatabase.Execution;
import dev.weir.chaos.sim.cql.ScriptedDatabase.Row;
import dev.weir.chaos.sim.cql.ScriptedDatabase.Trust;
import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.node.proxy.protocol.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Records what the drivers see, and compares it with what the database has run. */
final class Ledger {
  final List<Request> requests = new ArrayList<>();
  private final EventQueue events;
  private final ScriptedDatabase database;
  private final Map<Row, Long> acknowledged = new HashMap<>();
  private final Map<Check, InvariantBreach> breaches = new LinkedHashMap<>();

  Ledger(EventQueue events, ScriptedDatabase database) {
    this.events = events;
    this.database = database;
  }

  Request begin(ScriptedDriver driver, Operation operation, long key) {
    var row = new Row(driver.keyspace, operation.table(), key);
    requests.add(
        new Request(
            requests.size() + 1,
            driver,
            operation,
            row,
            events.nanos(),
            acknowledged.getOrDefault(row, 0L)));
    return requests.getLast();
  }

  void answer(Request request, Frame answer) {
    request.answer = Optional.of(answer);
    end(
        request,
        switch (answer.errorCode()) {
          case Frame.NONE -> Outcome.SUCCEEDED;
          case Wire.IS_BOOTSTRAPPING, Wire.CONFIG_ERROR, Wire.UNPREPARED, Wire.UNAVAILABLE ->
              Outcome.NOT_RUN;
          default -> Outcome.UNKNOWN;
        });
    require(Check.OWN_ANSWER, request, answer.errorCode() != Wire.INVALID);
    if (request.succeeded()) {
      boolean read = request.operation.isRead();
      require(
          Check.OWN_ANSWER,
          request,
          answer.resultKind() == (read ? Wire.ROWS : Wire.VOID)
              && !database.executionsOf(request).isEmpty());
      if (!read) {
        acknowledged.merge(request.row, request.number, Math::max);
        require(
            Check.JOURNALED, request, !ranOnlyAway(request) || database.isJournaled(request.row));
      }
    }
  }

  private boolean ranOnlyAway(Request request) {
    return database.executionsOf(request).stream()
        .map(Execution::origin)
        .allMatch(origin ->
            origin.level() == Wire.LOCAL_QUORUM
                && origin.sender().region() != request.driver.endpoint.node.region());
  }

  void end(Request request, Outcome outcome) {
    request.outcome = outcome;
    request.closedInOutage =
        outcome == Outcome.CLOSED
            && database.nodes(request.driver.endpoint.node.region()).stream()
                .noneMatch(node -> node.describe().up());
    request.latency = Duration.ofNanos(events.nanos() - request.sentNanos);
  }

  /**
   * Returns the first breach of each check. Call this last, because a write can run after its
   * answer.
   */
  List<InvariantBreach> check() {
    requests.forEach(this::check);
    return List.copyOf(breaches.values());
  }

  private void check(Request request) {
    // A coalesced query can find no database node after its driver's own read has had an answer.
    require(
        Check.ONE_ANSWER,
        request,
        request.outcome != Outcome.CLOSED || request.closedInOutage || mayBeClosed(request.driver));
    List<Execution> runs = database.executionsOf(request);
    for (Execution run : runs) {
      require(
          Check.OWN_ANSWER,
          request,
          run.operation() == request.operation && run.row().equals(request.row));
      require(Check.OWN_LOGIN, request, run.origin().login().equals(request.driver.login));
      require(
          Check.OWN_TIMESTAMP,
          request,
          request.operation != Operation.WRITE
              || !request.driver.kind.setsTimestamps()
              || run.timestamp().equals(OptionalLong.of(request.number)));
      require(Check.FRESH_READ, request, run.value() >= request.acknowledged);
      require(Check.OUTAGE_SEEN, request, run.trust() != Trust.STALE || request.isMarked());
      require(Check.NOT_RUN, request, request.outcome != Outcome.NOT_RUN);
      // A request may cross the endpoint's close, but then it does not run.
      require(
          Check.ONE_ANSWER, request, request.outcome != Outcome.CLOSED || request.mayBeWithheld());
      boolean harmless =
          request.operation != Operation.INCREMENT
              && run.timestamp().isPresent()
              && run.timestamp().equals(runs.getFirst().timestamp());
      require(Check.AT_MOST_ONCE, request, runs.size() == 1 || harmless);
    }
  }

  /**
   * Whether the endpoint may close this driver's connection. It does so to withhold an unknown
   * outcome from a driver that might retry, or after it has answered IS_BOOTSTRAPPING.
   */
  private boolean mayBeClosed(ScriptedDriver driver) {
    return driver.kind.mayRepeatAnything()
        || requests.stream()
            .anyMatch(
                each -> each.driver.equals(driver) && each.errorCode() == Wire.IS_BOOTSTRAPPING);
  }

  void require(Check check, Request request, boolean holds) {
    if (!holds && !breaches.containsKey(check)) {
      report(
          check,
          request
              + database.executionsOf(request).stream()
                  .map(run -> "\n" + run)
                  .collect(Collectors.joining()));
    }
  }

  void report(Check check, String description) {
    breaches.putIfAbsent(check, new InvariantBreach(check.label(), description));
  }

  /** Counts the requests that took each path. */
  Map<Coverage, Long> coverage() {
    Map<Coverage, Long> counts = new EnumMap<>(Coverage.class);
    Set<Execution> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Request request : requests) {
      List<Execution> runs = database.executionsOf(request);
      SimNode entry = request.driver.endpoint.node;
      SimNode sender = runs.isEmpty() ? entry : runs.getLast().origin().sender();
      boolean incremented = request.operation == Operation.INCREMENT && !runs.isEmpty();
      boolean batched = runs.stream().anyMatch(run -> run.origin().batched());
      for (Coverage path : Coverage.values()) {
        boolean taken =
            switch (path) {
              case COALESCED -> !runs.isEmpty() && !seen.add(runs.getFirst());
              case BATCHED_INCREMENT -> batched && incremented;
              case BATCHED_WRITE -> batched && !incremented;
              case FORWARDED -> sender.region() == entry.region() && !sender.equals(entry);
              case FAILED_OVER -> sender.region() != entry.region();
              case RAISED ->
                  runs.stream().anyMatch(run -> run.origin().level() == Wire.EACH_QUORUM);
              case CONFIRMED ->
                  !request.isMarked()
                      && runs.stream().anyMatch(run -> run.trust() == Trust.RIGHT_BY_CHANCE);
              case REPEATED -> runs.size() > 1;
              case SHED -> request.errorCode() == Wire.CONFIG_ERROR;
              case NOT_RUN -> request.outcome == Outcome.NOT_RUN && !request.operation.isRead();
              case UNKNOWN_OUTCOME -> incremented && request.outcome == Outcome.UNKNOWN;
              case WITHHELD -> incremented && request.outcome == Outcome.CLOSED;
            };
        counts.merge(path, taken ? 1L : 0L, Long::sum);
      }
    }
    return counts;
  }
}
