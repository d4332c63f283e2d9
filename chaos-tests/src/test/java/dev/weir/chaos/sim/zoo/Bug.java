package dev.weir.chaos.sim.zoo;

import dev.weir.chaos.mutation.Change;
import dev.weir.chaos.mutation.Mutation;
import java.util.ArrayList;
import java.util.List;

/**
 * A bug that is planted by mutating bytecode.
 *
 * @param story the resulting misbehaviour
 * @param expected invariants of which at least one must be violated
 */
public record Bug(String name, String story, List<String> expected, List<Mutation> mutations) {

  public Bug {
    mutations = List.copyOf(mutations);
  }

  /** Creates a bug without mutations. */
  static Bug of(String name, String story, String... expected) {
    return new Bug(name, story, List.of(expected), List.of());
  }

  /** Adds a mutation at one site. */
  Bug in(String type, String method, Change change) {
    return with(Mutation.of(type, method, change));
  }

  /** Adds a mutation that must match {@code sites} sites. */
  Bug in(String type, String method, Change change, int sites) {
    return with(Mutation.of(type, method, change).times(sites));
  }

  private Bug with(Mutation mutation) {
    List<Mutation> all = new ArrayList<>(mutations);
    all.add(mutation);
    return new Bug(name, story, expected, all);
  }
}
