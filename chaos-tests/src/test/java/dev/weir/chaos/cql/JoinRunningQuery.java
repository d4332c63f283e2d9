package dev.weir.chaos.cql;

import dev.weir.chaos.mutation.BytecodeChange;
import dev.weir.chaos.mutation.MutantLoader;
import dev.weir.chaos.mutation.Mutation;
import dev.weir.chaos.sim.zoo.ReflectiveAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A planted bug: a read joins the running query, as in the usual single flight. */
public final class JoinRunningQuery {

  private JoinRunningQuery() {}

  /** Writes the patched classes, for the front of a node's class path. */
  static void writeTo(Path folder) throws ClassNotFoundException, IOException {
    Mutation mutation =
        Mutation.of(
            "dev.weir.node.cql.coalesce.ReadCoalescer",
            "enqueue",
            BytecodeChange.bodyIs(JoinRunningQuery.class, "enqueue"));
    new MutantLoader(JoinRunningQuery.class.getClassLoader(), List.of(mutation))
        .writeTo(folder, JoinRunningQuery.class, ReflectiveAccess.class);
  }

  /** Replaces {@code ReadCoalescer.enqueue}. */
  public static boolean enqueue(Object coalescer, Object group, Object read) {
    synchronized (group) {
      List<Object> running = list(group, "running");
      List<Object> reads =
          running.isEmpty() ? list(group, "waiting") : list(running.getLast(), "reads");
      return !(boolean) ReflectiveAccess.field(group, "removed") && reads.add(read);
    }
  }

  @SuppressWarnings("unchecked")
  private static List<Object> list(Object owner, String field) {
    return (List<Object>) ReflectiveAccess.field(owner, field);
  }
}
