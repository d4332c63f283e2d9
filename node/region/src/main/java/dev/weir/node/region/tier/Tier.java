package dev.weir.node.region.tier;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.weir.messages.Ticker;
import dev.weir.node.region.tier.TierMessage.Order;
import dev.weir.node.region.tier.TierMessage.Report;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in the tier's decisions. It reports to the oldest node, and keeps that node's
 * latest order. If that node is silent, the next oldest goes on from its last order. If that one is
 * silent too, this node decides alone.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class Tier {

  /** A node that has not answered or reported for this time is left out. */
  static final long SILENCE_NANOS = MILLISECONDS.toNanos(500);

  /** The time between two reports while a throttle has requests, and otherwise. */
  private static final long BUSY_NANOS = MILLISECONDS.toNanos(35);

  private static final long QUIET_NANOS = MILLISECONDS.toNanos(200);

  /** Each further candidate would leave a node without an order for another silence. */
  private static final int CANDIDATES = 2;

  /** The way to the region's other nodes. Any thread may call, and no method blocks. */
  public interface Peers {
    Peers NONE =
        new Peers() {
          @Override
          public List<String> members() {
            return List.of();
          }

          @Override
          public void send(List<String> nodes, TierMessage message) {}
        };

    /** The oldest comes first. */
    List<String> members();

    void send(List<String> nodes, TierMessage message);
  }

  private final int leastInFlight;
  private final Ticker ticker;
  private volatile Order order = Order.NONE;

  /** Guarded by this, as are the fields below. */
  private String self = "";

  private Peers peers = Peers.NONE;

  /** Null while this node follows another. */
  private @Nullable Leader leader;

  private long reportedNanos;

  /** The older nodes that have stopped answering. */
  private final Set<String> silent = new HashSet<>();

  /** Whether a report still awaits an order, and since when. */
  private boolean awaiting;

  private long awaitedNanos;

  /**
   * Creates a tier of one node.
   *
   * @param leastInFlight the requests that the whole tier admits even in an overload
   */
  public Tier(int leastInFlight, Ticker ticker) {
    this.leastInFlight = leastInFlight;
    this.ticker = ticker;
    this.reportedNanos = ticker.nanos();
  }

  /** Joins the other nodes. Pass their messages to {@link #receive}. */
  public synchronized void connect(String node, Peers others) {
    self = node;
    peers = others;
    leader = null;
  }

  public Order order() {
    return order;
  }

  /**
   * Reports, if that is due.
   *
   * @param busy whether a throttle has requests
   * @param reports makes the report of the node with this name
   */
  public synchronized void report(boolean busy, Function<String, Report> reports) {
    long now = ticker.nanos();
    if (now - reportedNanos < (!busy ? QUIET_NANOS : leader != null ? 0 : BUSY_NANOS)) {
      return;
    }
    reportedNanos = now;
    List<String> members = peers.members();
    silent.retainAll(members);
    if (awaiting && now - awaitedNanos > SILENCE_NANOS) {
      silent.add(leaderAmong(members));
      silent.remove(self);
      awaiting = false;
    }
    String chosen = leaderAmong(members);
    Report report = reports.apply(self);
    if (chosen.equals(self)) {
      awaiting = false;
      decide(report, now);
    } else if (!awaiting) {
      awaiting = true;
      awaitedNanos = now;
    }
    // The silent ones get it too, and so can take over again.
    List<String> told =
        Stream.concat(silent.stream(), Stream.of(chosen))
            .filter(node -> !node.equals(self))
            .toList();
    peers.send(told, report);
  }

  private String leaderAmong(List<String> members) {
    return members.stream()
        .limit(CANDIDATES)
        .filter(node -> !silent.contains(node))
        .findFirst()
        .orElse(self);
  }

  public synchronized void receive(TierMessage message) {
    List<String> members = peers.members();
    if (message instanceof Order) {
      // The younger ones lead no more, and so would never be heard again.
      members.stream().dropWhile(node -> !node.equals(message.node())).forEach(silent::remove);
    }
    String chosen = leaderAmong(members);
    if (message instanceof Report report && chosen.equals(self)) {
      decide(report, ticker.nanos());
    } else if (message instanceof Order given && chosen.equals(given.node())) {
      order = given;
      leader = null;
      awaiting = false;
    }
  }

  /** A new limit goes to all nodes at once, because a round measures their joint effect. */
  private void decide(Report report, long nowNanos) {
    if (leader == null) {
      leader = new Leader(self, leastInFlight, order, nowNanos);
    }
    Order before = order;
    Order next = leader.decide(report, nowNanos);
    order = next;
    var told = next.limits().equals(before.limits()) ? List.of(report.node()) : leader.nodes();
    peers.send(told.stream().filter(node -> !node.equals(self)).toList(), next);
  }
}
