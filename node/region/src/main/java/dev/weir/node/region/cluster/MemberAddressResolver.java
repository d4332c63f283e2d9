package dev.weir.node.region.cluster;

import dev.weir.topology.NodeAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jgroups.PhysicalAddress;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the members' host names on every call, because an address can appear or change long
 * after the start. Thread-safe.
 *
 * <p>Lookups run on their own threads, so a silent DNS server delays a call by {@link #LOOKUP_WAIT}
 * at most. A name that fails to resolve keeps its last addresses.
 */
final class MemberAddressResolver {

  /** Resolves a name. Blocks. */
  interface Resolver {

    /** All addresses of a host. */
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /** How long a call waits for lookups. Later results go to the next call. */
  static final Duration LOOKUP_WAIT = Duration.ofMillis(500);

  private static final Logger log = LoggerFactory.getLogger(MemberAddressResolver.class);
  private static final int MAX_LOOKUPS = 16;
  private static final int IDLE_SECONDS = 10;

  private final Resolver resolver;
  private final Executor threads = threads();
  private final List<Host> hosts;

  MemberAddressResolver(List<NodeAddress> members, Resolver resolver) {
    this.resolver = resolver;
    this.hosts = members.stream().map(Host::new).toList();
  }

  private static Executor threads() {
    // No virtual threads: a lookup blocks their carriers, and JGroups runs on them.
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            MAX_LOOKUPS,
            MAX_LOOKUPS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("weir-names").factory());
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /** The addresses that are known now. Blocks for {@link #LOOKUP_WAIT} at most. */
  List<PhysicalAddress> addresses() {
    CompletableFuture.allOf(hosts.stream().map(Host::startLookup).toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, LOOKUP_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    List<PhysicalAddress> addresses = new ArrayList<>();
    hosts.forEach(host -> addresses.addAll(host.known));
    return addresses;
  }

  /** Whether the known addresses are all members. A name with several may get more. */
  boolean hasOneAddressEach() {
    return hosts.stream().allMatch(host -> host.known.size() == 1);
  }

  private final class Host {

    private final NodeAddress member;
    private volatile List<PhysicalAddress> known = List.of();

    /** Whether the host is an IP address. A tier's nodes would look each one up every 2 s. */
    private volatile boolean isLiteral;

    /** Whether a warning about this name was logged. Accessed by one lookup at a time. */
    private boolean isMissing;

    /** The running or last lookup. Guarded by this. */
    private @Nullable CompletableFuture<Void> lookup;

    Host(NodeAddress member) {
      this.member = member;
    }

    /** Starts a lookup, unless one is running or its result cannot change. */
    synchronized CompletableFuture<Void> startLookup() {
      CompletableFuture<Void> running = lookup;
      if (running == null || (running.isDone() && !isLiteral)) {
        running = CompletableFuture.runAsync(this::resolve, threads);
        lookup = running;
      }
      return running;
    }

    private void resolve() {
      try {
        List<PhysicalAddress> found = new ArrayList<>();
        for (InetAddress address : resolver.resolve(member.host())) {
          found.add(new IpAddress(address, member.port()));
          isLiteral = address.getHostAddress().equals(member.host());
        }
        known = found;
        if (isMissing) {
          isMissing = false;
          log.info("member {} has an address now: {}", member, found);
        }
      } catch (UnknownHostException e) {
        if (!isMissing) {
          isMissing = true;
          log.warn(
              "member {} has no address: this node keeps trying. If this persists,"
                  + " check the name and DNS",
              member);
        }
      }
    }
  }
}
