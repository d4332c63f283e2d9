package dev.weir.chaos.sim.database;

import dev.weir.chaos.sim.kernel.Agenda;
import dev.weir.chaos.sim.kernel.Host;
import dev.weir.chaos.sim.kernel.Network;
import dev.weir.node.store.RowCells;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** The simulated replicas of all regions and their gossip. */
public final class SimDatabase {

  private final Agenda agenda;
  private final Network network;
  private final RandomGenerator random;
  private final DatabaseShape shape;
  private final List<Replica> replicas = new ArrayList<>();
  private final List<Ailments> ailments = new ArrayList<>();
  private final List<Registers> registers = new ArrayList<>();
  private final Gossip gossip;
  private long reads;
  private long writes;
  private long repairs;

  /** Creates an empty database with all replicas running. */
  public SimDatabase(Agenda agenda, Network network, SplittableRandom random, DatabaseShape shape) {
    this.agenda = agenda;
    this.network = network;
    this.random = random.split();
    this.shape = shape;
    for (int region = 0; region < shape.regions(); region++) {
      for (int i = 0; i < shape.replicas(); i++) {
        Host host = network.host("db-" + region + "-" + i, region);
        replicas.add(new Replica(region, replicas.size(), host, random.split(), shape));
      }
      ailments.add(new Ailments(random.split()));
      registers.add(new Registers());
    }
    this.gossip = new Gossip(this, network, shape.detection().toNanos());
    gossip.start();
  }

  /** All replicas, sorted by region. */
  public List<Replica> replicas() {
    return replicas;
  }

  public List<Replica> replicas(int region) {
    return replicas.subList(region * shape.replicas(), (region + 1) * shape.replicas());
  }

  public Ailments ailments(int region) {
    return ailments.get(region);
  }

  /** Descriptions of overlapping leases of one worker number. */
  public List<String> sharedNumbers() {
    return registers.stream().flatMap(each -> each.shared().stream()).toList();
  }

  Registers registers(int region) {
    return registers.get(region);
  }

  /** Kills a replica, which keeps its rows. */
  public void kill(Replica replica) {
    replica.host().kill(false);
    List<Driver.Pending> asked = List.copyOf(replica.asked());
    replica.asked().clear();
    asked.forEach(Driver.Pending::closed);
    replica.writing().forEach(WriteRound::died);
    replica.writing().clear();
  }

  public void start(Replica replica) {
    replica.host().start();
  }

  /** Counts the region's replicas whose row exists and matches the predicate. */
  public int holders(int region, long channel, long id, Predicate<RowCells> enough) {
    int count = 0;
    for (Replica each : replicas(region)) {
      RowCells cells = each.rows(channel).get(id);
      count += cells != null && enough.test(cells) ? 1 : 0;
    }
    return count;
  }

  /** The size of a local quorum. */
  public int quorum() {
    return shape.quorum();
  }

  /** Whether all replicas consider each other up and no hints remain. */
  public boolean isSettled() {
    return gossip.isSettled();
  }

  /** Whether a replica lacks a write that has no hint. */
  public boolean needsRepair() {
    boolean needs = false;
    for (Replica each : replicas) {
      needs |= each.needsRepair();
    }
    return needs;
  }

  /**
   * Delivers the writes that have no hint because their coordinator died. Models the regular repair
   * that operators run before tombstones expire.
   */
  public void repair() {
    replicas.forEach(Replica::repair);
  }

  /**
   * Repairs all replicas and drops older tombstones, but only if the database is settled.
   *
   * @return whether it purged
   */
  public boolean purge(long beforeMicros) {
    boolean settled = isSettled();
    if (settled) {
      repair();
      replicas.forEach(replica -> replica.purge(beforeMicros));
    }
    return settled;
  }

  public long reads() {
    return reads;
  }

  public long writes() {
    return writes;
  }

  /** The number of reads that caused a read repair. */
  public long repairs() {
    return repairs;
  }

  void countRead() {
    reads++;
  }

  void countWrite() {
    writes++;
  }

  void countRepair() {
    repairs++;
  }

  /** Sends a write to a replica. {@code kept} runs when the confirmation arrives. */
  void deliver(Replica from, Replica to, Mutation mutation, Runnable kept) {
    if (from == to) {
      to.take(mutation, agenda.nanos(), kept);
    } else {
      network.sendAtLeastOnce(
          from.host(),
          to.host(),
          () ->
              to.take(mutation, agenda.nanos(), () -> network.send(to.host(), from.host(), kept)));
    }
  }

  /** Reads a channel's rows from a replica. */
  void fetch(Replica from, Replica to, long channel, Consumer<Rows> answered) {
    if (from == to) {
      look(to, channel, answered);
    } else {
      network.send(
          from.host(),
          to.host(),
          () ->
              look(
                  to,
                  channel,
                  rows -> network.send(to.host(), from.host(), () -> answered.accept(rows))));
    }
  }

  /** A read may be delayed both before and after it takes its snapshot. */
  private void look(Replica replica, long channel, Consumer<Rows> answered) {
    replica
        .host()
        .after(
            replica.workNanos(agenda.nanos()) + replica.straggleNanos(),
            () -> {
              Rows rows = replica.rows(channel);
              replica.host().after(replica.straggleNanos(), () -> answered.accept(rows));
            });
  }

  Agenda agenda() {
    return agenda;
  }

  Network network() {
    return network;
  }

  RandomGenerator random() {
    return random;
  }

  DatabaseShape shape() {
    return shape;
  }

  Gossip gossip() {
    return gossip;
  }
}
