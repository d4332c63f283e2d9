package dev.weir.chaos.sim;

import dev.weir.chaos.evidence.Agreement;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.membership.RegionGroup;
import dev.weir.node.NodeCore;
import dev.weir.topology.RangeTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * Measures how long the members of each stable view disagree on the range table (I18). Each side of
 * a partition counts as a view.
 */
final class Agreements {

  /** The longest disagreement within one view. */
  private static final class Discord {

    private final String who;
    private final long viewNanos;
    private long agreedNanos;
    private long longestNanos;

    Discord(String who, long viewNanos) {
      this.who = who;
      this.viewNanos = viewNanos;
      this.agreedNanos = viewNanos;
    }

    void look(boolean agree, long nowNanos) {
      longestNanos = Math.max(longestNanos, nowNanos - agreedNanos);
      if (agree) {
        agreedNanos = nowNanos;
      }
    }

    Agreement until(long nowNanos) {
      return new Agreement(who, viewNanos, OptionalLong.of(viewNanos + longestNanos), nowNanos);
    }
  }

  private final Stage stage;
  private final Observations observations;
  private Map<List<UUID>, Discord> discords = new HashMap<>();

  Agreements(Stage stage, Observations observations) {
    this.stage = stage;
    this.observations = observations;
  }

  /** Call several times a second. */
  void look() {
    long now = stage.agenda().nanos();
    Map<List<UUID>, Discord> lasting = new HashMap<>();
    for (int region = 0; region < stage.plan().regions(); region++) {
      for (RegionGroup.Part part : stage.group(region).parts()) {
        Discord discord = discords.remove(part.view());
        if (discord == null) {
          discord = new Discord(part.hosts().toString(), now);
        }
        discord.look(agree(part), now);
        lasting.put(part.view(), discord);
      }
    }
    finish();
    discords = lasting;
  }

  private boolean agree(RegionGroup.Part part) {
    Set<Optional<RangeTable>> tables = new HashSet<>();
    for (SimNode node : stage.nodes()) {
      if (part.hosts().contains(node.host())) {
        tables.add(node.core().flatMap(NodeCore::table));
      }
    }
    return tables.size() == 1 && !tables.contains(Optional.<RangeTable>empty());
  }

  /** Reports the views that have ended. */
  void finish() {
    long now = stage.agenda().nanos();
    discords.values().forEach(discord -> observations.agreed(discord.until(now)));
    discords.clear();
  }
}
