package dev.weir.node.region.failover;

import dev.weir.client.ids.WorkerGrant;
import dev.weir.client.transport.Ground;
import dev.weir.client.transport.RegionLink;
import dev.weir.messages.Deadline;
import dev.weir.messages.RequestHandler;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The Weir clients through which this node sends message requests to the remote regions, one per
 * region. Thread-safe.
 */
public final class RegionClients implements AutoCloseable {

  /** A remote region and its number in message ids and session tokens, 0 to 7. */
  public record RemoteRegion(int number, RequestHandler handler) {}

  private record RemoteRegionHandler(
      RemoteRegionConfig peer, RegionLink link, CrossRegionBatching batching)
      implements RegionTarget.Remote {

    @Override
    public Region region() {
      return peer.region();
    }

    @Override
    public RequestHandler handler() {
      return batching;
    }

    @Override
    public boolean isReachable() {
      return link.isReachable();
    }
  }

  private final List<RemoteRegionHandler> links;

  private RegionClients(List<RemoteRegionHandler> links) {
    this.links = links;
  }

  /** Starts connecting to all regions. Does not block. */
  public static RegionClients start(List<RemoteRegionConfig> peers, Ground ground) {
    return new RegionClients(peers.stream().map(peer -> link(peer, ground)).toList());
  }

  private static RemoteRegionHandler link(RemoteRegionConfig peer, Ground ground) {
    RegionLink link = RegionLink.on(peer.region(), peer.contacts(), Runnable::run, ground);
    return new RemoteRegionHandler(peer, link, new CrossRegionBatching(link, ground.ticker()));
  }

  /** Sends the batched reads that are due. One thread calls this every few milliseconds. */
  public void tick() {
    links.forEach(each -> each.batching().tick());
  }

  /** Returns the regions in failover order. */
  public List<RegionTarget.Remote> targets() {
    return List.copyOf(links);
  }

  /** Returns the regions as targets of multi-region writes. */
  public List<RemoteRegion> others() {
    return links.stream().map(each -> new RemoteRegion(each.peer().number(), each.link())).toList();
  }

  /** Returns how far the clocks of remote nodes are ahead of this node's. */
  public List<Duration> clockLeads() {
    return links.stream().flatMap(each -> each.link().clockLeads().stream()).toList();
  }

  /**
   * Leases a worker number, which keeps message ids unique, from the first reachable region. Ids
   * generated with it carry that region's number.
   *
   * @param failure the local region's error, returned if no region is reachable
   */
  public CompletionStage<WorkerGrant> lease(
      UUID holder, OptionalInt kept, Deadline deadline, Throwable failure) {
    return links.stream()
        .filter(RemoteRegionHandler::isReachable)
        .findFirst()
        .map(each -> each.link().lease(holder, kept, deadline))
        .orElseGet(() -> CompletableFuture.failedStage(failure));
  }

  @Override
  public void close() {
    links.forEach(each -> each.link().close());
  }
}
