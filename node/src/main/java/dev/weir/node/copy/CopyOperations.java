package dev.weir.node.copy;

import com.datastax.oss.driver.api.core.DriverException;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.admin.AdminServer;
import dev.weir.node.admin.CopyPlanView;
import dev.weir.node.admin.CopyView;
import dev.weir.node.copy.state.CopyRecord;
import dev.weir.node.copy.state.CopyRecord.State;
import dev.weir.node.copy.state.CopyTables;
import dev.weir.node.copy.state.Pass;
import dev.weir.node.copy.state.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operator's commands. Each changes the region's record, which the nodes then follow.
 * Thread-safe; methods block.
 */
public final class CopyOperations {

  private static final Logger log = LoggerFactory.getLogger(CopyOperations.class);
  private static final String NO_PLAN = "no copy is planned; run weir copy plan FILE";
  private static final String NOT_ACTIVE = "no copy is running; run weir copy start";
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

  private final CopyHost host;
  private final CopyTables tables;
  private final CopyStatus status;

  CopyOperations(CopyHost host, CopyTables tables) {
    this.host = host;
    this.tables = tables;
    this.status = new CopyStatus(host, tables);
  }

  /** Adds the routes of a node without a CQL endpoint, which takes no part in a copy. */
  public static void refuse(AdminServer admin, String node) {
    Supplier<Object> refusal =
        () -> {
          throw Problems.refused(node + " has no CQL endpoint; ask a node with cql.listen");
        };
    admin.addJson("/copy", refusal);
    Stream.of("plan", "start", "pause", "stop", "compare", "turn")
        .forEach(verb -> admin.addChange("/copy/" + verb, _ -> refusal.get()));
  }

  void serve(AdminServer admin) {
    admin.addJson("/copy", () -> inSource(() -> status.of(tables.control().read())));
    admin.addUpload("/copy/plan", body -> inSource(() -> plan(CopySpec.parse(body))));
    addCommand(admin, "/copy/start", this::start);
    addCommand(admin, "/copy/pause", () -> changeActive(record -> record.in(State.PAUSED)));
    addCommand(admin, "/copy/stop", this::stop);
    addCommand(admin, "/copy/compare", this::compare);
    admin.addChange("/copy/turn", query -> view(() -> turn(percent(query))));
  }

  private void addCommand(AdminServer admin, String path, Supplier<CopyRecord> command) {
    admin.addChange(
        path,
        query -> {
          if (query.isPresent()) {
            throw WeirException.invalid("POST to %s without parameters".formatted(path));
          }
          return view(command);
        });
  }

  private CopyView view(Supplier<CopyRecord> command) {
    return inSource(() -> status.of(Optional.of(command.get())));
  }

  private static <T> T inSource(Supplier<T> work) {
    try {
      return work.get();
    } catch (DriverException e) {
      throw new WeirException(
          ErrorCode.DATABASE_UNREACHABLE, "the source failed: " + Problems.describe(e), e);
    }
  }

  private static int percent(Optional<String> query) {
    return query
        .filter(text -> text.matches("reads=(100|[1-9]?[0-9])"))
        .map(text -> Integer.parseInt(text.substring(text.indexOf('=') + 1)))
        .orElseThrow(() -> WeirException.invalid("use /copy/turn?reads=N with N from 0 to 100"));
  }

  private CopyPlanView plan(CopySpec spec) {
    tables.control().read().ifPresent(record -> requireFree(record, spec));
    CopyPlanView view = CopyPlanner.plan(spec, host, false);
    if (view.obstacles().isEmpty()) {
      List<Plan.Table> parts =
          view.tables().stream()
              .map(table -> new Plan.Table(table.name(), table.ranges()))
              .toList();
      CopyRecord planned = planned(new Plan(spec.json(), parts));
      tables.keyspace().create();
      replace(found -> {
        found.ifPresent(record -> requireFree(record, spec));
        return found.filter(CopyRecord::active).orElse(planned);
      });
    }
    return view;
  }

  private static void requireFree(CopyRecord record, CopySpec spec) {
    if (record.active() && !record.plan().spec().equals(spec.json())) {
      throw Problems.refused("a copy with another file is running; run weir copy stop first");
    }
  }

  private CopyRecord planned(Plan plan) {
    return CopyRecord.planned(host.newId(), plan, host.millis());
  }

  /** A stopped copy has missed writes, so its plan starts from the beginning. */
  private CopyRecord start() {
    return replace(found -> {
      CopyRecord record = found.orElseThrow(() -> Problems.refused(NO_PLAN));
      return (record.state() == State.STOPPED ? planned(record.plan()) : record).in(State.RUNNING);
    });
  }

  /** Reads return first, or one node could read what another no longer mirrors. */
  private CopyRecord stop() {
    Optional<CopyRecord> active = tables.control().read().filter(CopyRecord::active);
    if (active.isPresent()) {
      awaitReadsBack(tables.control().update(active.get().id(), record -> record.turned(0)));
    }
    return replace(found -> found.orElseThrow(() -> Problems.refused(NO_PLAN)).in(State.STOPPED));
  }

  /** A node that does not answer has turned its reads back by the deadline. */
  private void awaitReadsBack(CopyRecord record) {
    long deadlineNanos = host.nanos() + ReadTurner.MAX_POLL_AGE.toNanos();
    while (roster(record).effectivePercent(0) > 0 && host.nanos() - deadlineNanos < 0) {
      host.clock().pause().accept(BETWEEN_LOOKS);
    }
  }

  private CopyRecord compare() {
    return changeActive(record -> {
      if (record.state() == State.PAUSED) {
        throw Problems.refused("the copy is paused; run weir copy start");
      }
      if (!record.proof().history().ended()) {
        throw Problems.refused("the history has not ended; see weir copy status --watch");
      }
      return record.withProof(proof -> proof.comparing(host.millis()));
    });
  }

  private CopyRecord turn(int percent) {
    if (percent == 0) {
      return replace(found -> found.orElseThrow(() -> Problems.refused(NO_PLAN)).turned(0));
    }
    return changeActive(record -> {
      if (CopySpec.parse(record.plan().spec()).into().isPresent()) {
        throw Problems.refused("CQL reads cannot turn to Weir's tables; use Weir's client");
      }
      Optional<String> doubt = record.proof().doubt();
      if (doubt.isPresent()) {
        throw Problems.refused("the copy is not proven: " + doubt.get());
      }
      return record.turned(percent);
    });
  }

  private Roster roster(CopyRecord record) {
    return new Roster(tables.participants().read(record.id()));
  }

  private CopyRecord changeActive(UnaryOperator<CopyRecord> change) {
    return replace(found ->
        change.apply(
            found.filter(CopyRecord::active).orElseThrow(() -> Problems.refused(NOT_ACTIVE))));
  }

  /** Changes the record, and deletes the rows that no longer count. */
  private CopyRecord replace(Function<Optional<CopyRecord>, CopyRecord> change) {
    Optional<CopyRecord> before = tables.control().read();
    CopyRecord after = tables.control().replace(change);
    try {
      before.ifPresent(old -> deleteReplaced(old, after));
    } catch (DriverException e) {
      log.warn("cannot delete the rows of an earlier pass: {}", Problems.describe(e));
    }
    return after;
  }

  private void deleteReplaced(CopyRecord old, CopyRecord now) {
    Pass last = old.proof().latest();
    if (!old.id().equals(now.id())) {
      tables.delete(old);
    } else if (!last.copies() && last.number() != now.proof().latest().number()) {
      tables.jobs().delete(old.id(), last);
    }
  }
}
