package dev.weir.node;

import dev.weir.client.Ground;
import dev.weir.client.RegionLink;
import dev.weir.messages.Deadline;
import dev.weir.messages.Room;
import dev.weir.messages.WorkerGrant;
import dev.weir.node.failover.Crossing;
import dev.weir.node.failover.OtherRegion;
import dev.weir.node.failover.Target;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** This node's clients of the remote regions, one per region. Thread-safe. */
final class Links implements AutoCloseable {

  private record Link(PeerRegion peer, RegionLink link, Crossing crossing) implements Target {

    @Override
    public Region region() {
      return peer.region();
    }

    @Override
    public Room room() {
      return crossing;
    }

    @Override
    public boolean isReachable() {
      return link.isReachable();
    }
  }

  private final List<Link> links;

  private Links(List<Link> links) {
    this.links = links;
  }

  /** Starts connecting to all regions. Does not block. */
  static Links start(List<PeerRegion> peers, Ground ground) {
    return new Links(peers.stream().map(peer -> link(peer, ground)).toList());
  }

  private static Link link(PeerRegion peer, Ground ground) {
    RegionLink link = RegionLink.on(peer.region(), peer.contacts(), Runnable::run, ground);
    return new Link(peer, link, new Crossing(link, ground.ticker()));
  }

  /** Sends the batched reads that are due. One thread calls this every few milliseconds. */
  void keepTime() {
    links.forEach(each -> each.crossing().keepTime());
  }

  /** Returns the regions in failover order. */
  List<Target> targets() {
    return List.copyOf(links);
  }

  /** Returns the regions as targets of multi-region writes. */
  List<OtherRegion> others() {
    return links.stream().map(each -> new OtherRegion(each.peer().number(), each.link())).toList();
  }

  /** Returns how far the clocks of remote nodes are ahead of this node's. */
  List<Duration> clockLeads() {
    return links.stream().flatMap(each -> each.link().clockLeads().stream()).toList();
  }

  /**
   * Leases a worker number from the first reachable region. Ids generated with it carry that
   * region's number.
   *
   * @param failure the local region's error, returned if no region is reachable
   */
  CompletionStage<WorkerGrant> lease(
      UUID holder, OptionalInt kept, Deadline deadline, Throwable failure) {
    return links.stream()
        .filter(Link::isReachable)
        .findFirst()
        .map(each -> each.link().lease(holder, kept, deadline))
        .orElseGet(() -> CompletableFuture.failedStage(failure));
  }

  @Override
  public void close() {
    links.forEach(each -> each.link().close());
  }
}
