package dev.weir.chaos.sim.kernel;

import dev.weir.topology.NodeAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The simulated hosts and their links. Connections deliver bytes in order; messages may be lost,
 * reordered or duplicated.
 */
public final class Network {

  private static final long KNOCK_NANOS = 1_000_000_000;

  private static final int MOST_KNOCKS = 6;

  /**
   * One-way latencies.
   *
   * @param nearNanos the minimum within a region
   * @param farNanos the minimum between regions
   * @param jitter as a fraction of a link's latency
   * @param stragglers the fraction of packets that are delayed
   */
  public record Distances(long nearNanos, long farNanos, double jitter, double stragglers) {}

  private record Door(Host host, Consumer<Stream> acceptor) {}

  private final Agenda agenda;
  private final RandomGenerator random;
  private final Trace trace;
  private final Distances distances;
  private final List<Host> hosts = new ArrayList<>();
  private final List<Integer> places = new ArrayList<>();
  private final List<List<Link>> links = new ArrayList<>();
  private final Map<NodeAddress, Host> machines = new HashMap<>();
  private final Map<NodeAddress, Door> doors = new HashMap<>();
  private long connections;
  private long resets;

  public Network(Agenda agenda, RandomGenerator random, Trace trace, Distances distances) {
    this.agenda = agenda;
    this.random = random;
    this.trace = trace;
    this.distances = distances;
  }

  /** Adds a host whose ticker has a random origin. */
  public Host host(String name, int place) {
    // The origin may be negative, like that of System.nanoTime.
    return add(new Host(hosts.size(), name, agenda, random.nextLong() >> 4), place);
  }

  /** Adds a host whose ticker equals virtual time, so that its timestamps are comparable. */
  public Host measuringHost(String name, int place) {
    return add(new Host(hosts.size(), name, agenda, 0), place);
  }

  private Host add(Host host, int place) {
    List<Link> from = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      boolean near = places.get(i) == place;
      long latency = latency(near);
      links.get(i).add(link(latency));
      from.add(link(latency));
    }
    from.add(new Link(agenda, random, 10_000, 0, 0));
    hosts.add(host);
    places.add(place);
    links.add(from);
    return host;
  }

  private long latency(boolean near) {
    long least = near ? distances.nearNanos : distances.farNanos;
    return least + random.nextLong(1 + least / 2);
  }

  private Link link(long latencyNanos) {
    long jitterNanos = (long) (latencyNanos * distances.jitter);
    return new Link(agenda, random, latencyNanos, jitterNanos, distances.stragglers);
  }

  public List<Host> hosts() {
    return Collections.unmodifiableList(hosts);
  }

  public Link link(Host from, Host to) {
    return links.get(from.index()).get(to.index());
  }

  /** Whether a heartbeat gets through. A blocked heartbeat counts as a blocked packet. */
  public boolean isHeard(Host from, Host to) {
    Link link = link(from, to);
    if (link.isBlocked()) {
      link.held();
      return false;
    }
    return true;
  }

  public long connections() {
    return connections;
  }

  public long resets() {
    return resets;
  }

  /** Assigns an address to a host, regardless of listeners. */
  public void place(NodeAddress address, Host host) {
    machines.put(address, host);
  }

  /** Accepts connections until the host's process is killed. */
  public void listen(NodeAddress address, Host host, Consumer<Stream> acceptor) {
    doors.put(address, new Door(host, acceptor));
    host.atDeath(() -> doors.remove(address));
  }

  /** Creates an unconnected endpoint. */
  public Stream unconnected(Host host) {
    return new Stream(this, host);
  }

  /**
   * Starts connecting. The endpoint wakes its owner with the result; an unassigned address never
   * responds.
   */
  public void connect(Stream near, NodeAddress address) {
    connections++;
    Host to = machines.get(address);
    if (to != null) {
      knock(near, address, to, 0);
    }
  }

  private void knock(Stream near, NodeAddress address, Host to, int times) {
    Link there = link(near.host(), to);
    agenda.after(
        there.messageNanos(),
        () -> {
          if (near.isGone() || times > MOST_KNOCKS) {
            return;
          }
          if (there.isBlocked() || there.loses()) {
            if (there.isBlocked()) {
              there.held();
            }
            agenda.after(
                KNOCK_NANOS << Math.min(times, 3), () -> knock(near, address, to, times + 1));
            return;
          }
          knocked(near, address, to, times);
        });
  }

  private void knocked(Stream near, NodeAddress address, Host to, int times) {
    Door door = doors.get(address);
    Link back = link(to, near.host());
    if (door == null) {
      if (!back.isBlocked() && !to.isOff()) {
        agenda.after(back.messageNanos(), () -> near.broke("connection refused"));
      }
      return;
    }
    if (back.isBlocked() || back.loses()) {
      if (back.isBlocked()) {
        back.held();
      }
      agenda.after(KNOCK_NANOS << Math.min(times, 3), () -> knock(near, address, to, times + 1));
      return;
    }
    Stream far = new Stream(this, door.host);
    near.join(far, link(near.host(), to), back);
    far.connected();
    door.host.after(0, () -> door.acceptor.accept(far));
    agenda.after(back.messageNanos(), near::connected);
  }

  /** Sends a TCP reset. */
  void reset(Stream from, Stream to) {
    Link link = link(from.host(), to.host());
    resets++;
    if (link.isBlocked()) {
      link.held();
      link.whenOpen(() -> reset(from, to));
    } else {
      agenda.after(link.streamNanos(), () -> to.broke("connection reset by peer"));
    }
  }

  /**
   * Delivers a message at most once, in any order. On a blocked link it is either lost or held
   * until the link reopens.
   *
   * @param arrived runs on the receiver, unless that is killed first
   */
  public void send(Host from, Host to, Runnable arrived) {
    Link link = link(from, to);
    if (link.isBlocked()) {
      blocked(link, to, arrived);
    } else {
      deliver(link, to, arrived);
    }
  }

  /** Like {@link #send}, but a blocked link always holds the message. */
  public void sendSurely(Host from, Host to, Runnable arrived) {
    Link link = link(from, to);
    to.after(
        link.streamNanos(),
        () -> {
          if (link.isBlocked()) {
            link.held();
            link.whenOpen(() -> to.after(0, arrived));
          } else {
            arrived.run();
          }
        });
  }

  /** Like {@link #send}, but the link may duplicate the message. */
  public void sendAtLeastOnce(Host from, Host to, Runnable arrived) {
    send(from, to, arrived);
    if (link(from, to).doubles()) {
      send(from, to, arrived);
    }
  }

  private void deliver(Link link, Host to, Runnable arrived) {
    to.after(
        link.streamNanos(),
        () -> {
          if (link.isBlocked()) {
            blocked(link, to, arrived);
          } else {
            arrived.run();
          }
        });
  }

  private void blocked(Link link, Host to, Runnable arrived) {
    link.held();
    if (random.nextBoolean()) {
      link.whenOpen(() -> to.after(0, arrived));
    }
  }

  Agenda agenda() {
    return agenda;
  }

  RandomGenerator random() {
    return random;
  }

  Trace trace() {
    return trace;
  }
}
