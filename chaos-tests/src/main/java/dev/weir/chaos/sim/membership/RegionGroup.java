package dev.weir.chaos.sim.membership;

import dev.weir.chaos.sim.kernel.Agenda;
import dev.weir.chaos.sim.kernel.Chance;
import dev.weir.chaos.sim.kernel.Host;
import dev.weir.chaos.sim.kernel.Network;
import dev.weir.chaos.sim.kernel.Trace;
import dev.weir.node.ownership.SharedMap;
import dev.weir.topology.RangeTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A model of one region's group membership and replicated map.
 *
 * <p>Members that reach each other converge on one view, each after its own delay. When partitions
 * merge, one side's map wins and the other side's puts are lost. A put applies locally at once, and
 * reaches other members later if they still share a view.
 */
public final class RegionGroup {

  private static final long LOOK_NANOS = Duration.ofMillis(100).toNanos();
  private static final long PUT_NANOS = Duration.ofMillis(20).toNanos();

  /**
   * Undisturbed members that reach each other and share a view of exactly themselves.
   *
   * @param view incarnations, oldest first
   * @param hosts unordered
   */
  public record Part(List<UUID> view, List<Host> hosts) {}

  /** One member's failure detector for another member. */
  private static final class Suspicion {
    private long sinceNanos = -1;
    private long patienceNanos;
  }

  private final Agenda agenda;
  private final Network network;
  private final RandomGenerator random;
  private final Trace trace;
  private final GroupTimes times;
  private final List<Member> members = new ArrayList<>();
  private final List<List<Suspicion>> suspicions = new ArrayList<>();
  private final Usurpations usurpations = new Usurpations();
  private double lossOfPuts;
  private long mergeFromNanos = -1;
  private long lastViewNanos;
  private long views;
  private long merges;
  private long lostPuts;
  private long holdUntilNanos;

  public RegionGroup(
      Agenda agenda, Network network, RandomGenerator random, Trace trace, GroupTimes times) {
    this.agenda = agenda;
    this.network = network;
    this.random = random;
    this.trace = trace;
    this.times = times;
    agenda.after(LOOK_NANOS, this::look);
  }

  /**
   * Adds a member, which copies map and view from the oldest reachable member. One join in ten
   * starts alone and merges later.
   */
  public SharedMap join(Host host) {
    Member member = new Member(this, host, new UUID(random.nextLong(), random.nextLong()));
    Optional<Member> eldest =
        members.stream().filter(each -> areInReach(host, each.host())).findFirst();
    members.add(member);
    lastViewNanos = agenda.nanos();
    resize();
    if (eldest.isPresent() && random.nextInt(10) > 0) {
      List<UUID> view = new ArrayList<>(eldest.get().view());
      view.removeIf(each -> members.stream().noneMatch(one -> one.incarnation().equals(each)));
      view.add(member.incarnation());
      member.content().become(eldest.get().content());
      member.see(view, false);
      install(members.stream().filter(each -> view.contains(each.incarnation())).toList(), view);
    }
    return member;
  }

  private boolean areInReach(Host one, Host other) {
    return other.isRunning()
        && !network.link(one, other).isBlocked()
        && !network.link(other, one).isBlocked();
  }

  /** Sets the fraction of map updates dropped per recipient. */
  public void losePuts(double share) {
    lossOfPuts = share;
  }

  public long lastViewNanos() {
    return lastViewNanos;
  }

  public long views() {
    return views;
  }

  public long merges() {
    return merges;
  }

  public long lostPuts() {
    return lostPuts;
  }

  /** The host of the oldest member, which plans the range table. */
  public Optional<Host> coordinator() {
    return members.stream().findFirst().map(Member::host);
  }

  /** Whether every member's view consists of all members. */
  public boolean isWhole() {
    List<UUID> all = members.stream().map(Member::incarnation).toList();
    return members.stream().allMatch(member -> member.view().equals(all));
  }

  /** The currently stable views. A member may be in none. */
  public List<Part> parts() {
    List<Part> sound = new ArrayList<>();
    for (Member eldest : members) {
      List<UUID> view = eldest.view();
      List<Member> part =
          members.stream()
              .filter(each -> view.contains(each.incarnation()) && each.isSettledOn(view))
              .toList();
      if (eldest.incarnation().equals(view.getFirst())
          && part.size() == view.size()
          && part.stream().allMatch(each -> hearsAll(each, part))) {
        sound.add(new Part(view, part.stream().map(Member::host).toList()));
      }
    }
    return sound;
  }

  private boolean hearsAll(Member member, List<Member> part) {
    return member.host().isUndisturbed()
        && part.stream()
            .map(other -> network.link(other.host(), member.host()))
            .noneMatch(link -> link.isBlocked() || link.isStuck());
  }

  /** Descriptions of tables that a minority planned without the majority. */
  public List<String> usurpations() {
    return usurpations.told();
  }

  /** Called when a member tries to put a table that it planned. */
  void planned(Member planner, RangeTable table) {
    usurpations.judge(planner, table, planner.content().table(), members);
  }

  /** Installs a false view on one member until the next merge. */
  public void mislead(Host host, List<Host> seen, boolean merged) {
    for (Member member : members) {
      if (member.host() == host) {
        List<UUID> view =
            members.stream()
                .filter(each -> seen.contains(each.host()) || each == member)
                .map(Member::incarnation)
                .toList();
        tell(member, view, merged, 0);
        mergeFromNanos = agenda.nanos() + Chance.wait(random, times.merge().toNanos() / 2);
      }
    }
  }

  void left(Member member) {
    members.remove(member);
    resize();
    // A crash is detected faster than a heartbeat timeout.
    holdUntilNanos = agenda.nanos() + random.nextLong(1 + times.crash().toNanos());
  }

  /** Replicates a map update to the other members of the sender's view. */
  void tell(Member from, Consumer<MapContent> change) {
    for (Member to : members) {
      if (to == from || !from.view().contains(to.incarnation())) {
        continue;
      }
      if (lossOfPuts > 0 && random.nextDouble() < lossOfPuts) {
        lostPuts++;
        continue;
      }
      Queue<Consumer<MapContent>> way = from.wayTo(to);
      way.add(change);
      from.host()
          .after(
              random.nextLong(PUT_NANOS),
              () -> network.sendSurely(from.host(), to.host(), () -> arrived(from, to, way)));
    }
  }

  /** Updates between two members apply in order. */
  private void arrived(Member from, Member to, Queue<Consumer<MapContent>> way) {
    Consumer<MapContent> change = way.remove();
    if (to.isGone() || !to.isToSee(from.incarnation())) {
      lostPuts++;
    } else {
      change.accept(to.content());
    }
  }

  private void resize() {
    suspicions.clear();
    for (int i = 0; i < members.size(); i++) {
      List<Suspicion> row = new ArrayList<>();
      for (int j = 0; j < members.size(); j++) {
        row.add(new Suspicion());
      }
      suspicions.add(row);
    }
  }

  /** Runs one round of heartbeats. */
  private void look() {
    long now = agenda.nanos();
    boolean news = false;
    for (int i = 0; i < members.size(); i++) {
      for (int j = 0; j < members.size(); j++) {
        if (i != j) {
          news |= look(suspicions.get(i).get(j), members.get(i).host(), members.get(j).host(), now);
        }
      }
    }
    if (now >= holdUntilNanos && (news || !isWhole())) {
      settle();
    }
    agenda.after(LOOK_NANOS, this::look);
  }

  private boolean look(Suspicion suspicion, Host from, Host to, long now) {
    boolean heard = from.isRunning() && to.isRunning() && !network.link(to, from).isBlocked();
    if (heard) {
      boolean was = isSuspected(suspicion, now);
      suspicion.sinceNanos = -1;
      return was;
    }
    if (suspicion.sinceNanos < 0) {
      suspicion.sinceNanos = now;
      suspicion.patienceNanos =
          times.silence().toNanos() / 2 + random.nextLong(1 + times.silence().toNanos() / 2);
    }
    return isSuspected(suspicion, now);
  }

  private static boolean isSuspected(Suspicion suspicion, long now) {
    return suspicion.sinceNanos >= 0 && now - suspicion.sinceNanos >= suspicion.patienceNanos;
  }

  /** Installs or merges a view for each connected group that lacks it. */
  private void settle() {
    boolean merging = false;
    boolean mayMerge = mergeFromNanos >= 0 && agenda.nanos() >= mergeFromNanos;
    for (List<Member> part : fitting()) {
      List<UUID> view = part.stream().map(Member::incarnation).toList();
      boolean apart = isApart(part);
      boolean known = part.stream().allMatch(member -> member.view().equals(view));
      if (known) {
        continue;
      }
      if (apart) {
        merging = true;
        if (mayMerge) {
          merge(part, view);
        }
      } else {
        install(part, view);
      }
    }
    if (merging && (mergeFromNanos < 0 || mayMerge)) {
      mergeFromNanos =
          agenda.nanos() + Chance.wait(random, times.merge().toNanos() / 2) + LOOK_NANOS;
    } else if (!merging) {
      mergeFromNanos = -1;
    }
  }

  /** Splits the members into groups without mutual suspicion, oldest first. */
  private List<List<Member>> fitting() {
    long now = agenda.nanos();
    List<List<Member>> parts = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      List<Member> fitting = null;
      for (List<Member> part : parts) {
        boolean fits = true;
        for (Member other : part) {
          int j = members.indexOf(other);
          fits &=
              !isSuspected(suspicions.get(i).get(j), now)
                  && !isSuspected(suspicions.get(j).get(i), now);
        }
        if (fits) {
          fitting = part;
          break;
        }
      }
      if (fitting == null) {
        fitting = new ArrayList<>();
        parts.add(fitting);
      }
      fitting.add(member);
    }
    return parts;
  }

  /** Whether any member's view lacks another member of the group. */
  private static boolean isApart(List<Member> part) {
    for (Member one : part) {
      for (Member other : part) {
        if (!one.view().contains(other.incarnation())) {
          return true;
        }
      }
    }
    return false;
  }

  private void merge(List<Member> part, List<UUID> view) {
    merges++;
    Member winner = part.getFirst();
    for (Member member : part) {
      if (member.view().size() > winner.view().size()) {
        winner = member;
      }
    }
    for (Member member : part) {
      if (!winner.view().contains(member.incarnation())) {
        member.content().become(winner.content());
      }
    }
    // All members receive a merged view, even those whose view was already complete.
    for (Member member : part) {
      tell(member, view, true, random.nextLong(1 + times.spread().toNanos()));
    }
  }

  private void install(List<Member> part, List<UUID> view) {
    for (Member member : part) {
      if (!member.expects(view)) {
        tell(member, view, false, random.nextLong(1 + times.spread().toNanos()));
      }
    }
  }

  private void tell(Member member, List<UUID> view, boolean merged, long delayNanos) {
    member.expect(view);
    member
        .host()
        .after(
            delayNanos,
            () -> {
              if (member.expects(view) && (merged || !member.view().equals(view))) {
                views++;
                lastViewNanos = agenda.nanos();
                trace.mix(lastViewNanos);
                trace.mix(view.size());
                trace.mix(view.getFirst().getMostSignificantBits());
                member.see(view, merged);
              }
            });
  }
}
