package dev.weir.chaos.network;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Routes the traffic of faulty links through this process by changing the senders' routes. Other
 * traffic stays in the kernel. Thread-safe.
 */
final class Links implements AutoCloseable {

  /** Maximum packets per host waiting for this process to read them. */
  private static final int DEVICE_QUEUE = 10_000;

  private final List<Host> hosts;
  private final String device;
  private final long seed;
  private final Ticker ticker;
  private final Map<Integer, Port> ports = new ConcurrentHashMap<>();
  private final Map<Way, Lane> lanes = new ConcurrentHashMap<>();

  /** The host numbers of a sender and a receiver. */
  record Way(int from, int to) {}

  /**
   * Starts with no faults on any link.
   *
   * @param device name of the TUN device on each host
   */
  Links(List<Host> hosts, String device, long seed, Ticker ticker) {
    this.hosts = hosts;
    this.device = device;
    this.seed = seed;
    this.ticker = ticker;
  }

  Link link(Way way) {
    Lane lane = lanes.get(way);
    return lane == null ? Link.PERFECT : lane.link();
  }

  Traffic traffic(Way way) {
    Lane lane = lanes.get(way);
    return lane == null ? new Traffic(0, 0, Map.of()) : lane.traffic();
  }

  /** Changes several links together. The lock keeps routes and conditions consistent. */
  synchronized void change(Stream<Way> ways, UnaryOperator<Link> change) {
    Map<Way, Link> next = new HashMap<>();
    List<Way> harmed = new ArrayList<>();
    List<Way> healed = new ArrayList<>();
    ways.distinct()
        .forEach(way -> {
          Link before = link(way);
          Link after = change.apply(before);
          if (!after.equals(before)) {
            next.put(way, after);
            if (before.equals(Link.PERFECT)) {
              harmed.add(way);
            } else if (after.equals(Link.PERFECT)) {
              healed.add(way);
            }
          }
        });
    harmed.forEach(this::lane);
    route("add", harmed);
    next.forEach((way, link) -> lane(way).become(link));
    route("del", healed);
  }

  /** Adds or deletes the senders' routes through their TUN devices. */
  private void route(String verb, List<Way> ways) {
    Map<Integer, List<Way>> bySender = ways.stream().collect(Collectors.groupingBy(Way::from));
    bySender.forEach((from, all) -> {
      Host sender = hosts.get(from);
      sender
          .place()
          .configure(
              all.stream()
                  .map(way -> hosts.get(way.to()).address())
                  .map(to ->
                      "route %s %s/32 dev %s src %s".formatted(verb, to, device, sender.address()))
                  .toList());
    });
  }

  private Lane lane(Way way) {
    return lanes.computeIfAbsent(way, this::connect);
  }

  private Lane connect(Way way) {
    Port receiver = port(way.to());
    long own = (long) way.from() << Integer.SIZE | way.to();
    Lane lane = new Lane(receiver, new SplittableRandom(seed ^ own), ticker);
    port(way.from()).connect(number(hosts.get(way.to()).address()), lane);
    return lane;
  }

  private static int number(String address) {
    return ByteBuffer.wrap(InetAddress.ofLiteral(address).getAddress()).getInt();
  }

  private Port port(int host) {
    Port there = ports.get(host);
    return there == null ? plug(host) : there;
  }

  private Port plug(int number) {
    Host host = hosts.get(number);
    try {
      Port port = Port.open(host.place(), device);
      ports.put(number, port);
      // Without an address on the device, reverse path filtering drops asymmetrically routed
      // packets.
      host.place()
          .configure(
              List.of(
                  "addr add %s/32 dev %s".formatted(host.address(), device),
                  "link set %s txqueuelen %d up".formatted(device, DEVICE_QUEUE)));
      return port;
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.UNAVAILABLE,
          "host %d cannot be given links with faults: %s; it takes root and /dev/net/tun"
              .formatted(number, e.getMessage()),
          e);
    }
  }

  /** Deletes the devices, and blocks until their threads have ended. */
  @Override
  public synchronized void close() {
    ports
        .keySet()
        .forEach(host -> hosts.get(host).place().configure(List.of("link del " + device)));
    try {
      for (Port port : ports.values()) {
        port.awaitEnd();
      }
      ports.values().forEach(Port::release);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    ports.clear();
  }
}
