package dev.weir.node.failover;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.Room;
import dev.weir.messages.Served;
import dev.weir.node.budget.RetryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Sends requests to the local database while it is healthy, and otherwise to remote regions.
 *
 * <ol>
 *   <li>A request goes to the first usable remote region if the local breaker or its channel's
 *       breaker is open. The same holds if its channel is evacuated or has not returned yet. All
 *       other requests stay local.
 *   <li>If the attempt fails or stalls, or the breaker opens, the same request goes to the next
 *       region. That is safe because writes are idempotent. A slow read is hedged. One budget pays
 *       for retries and hedges.
 *   <li>The first success is the answer. Otherwise the error lists each region's failure and says
 *       whether a write may have been stored.
 * </ol>
 *
 * <p>Thread-safe and non-blocking. One thread calls {@link #keepTime} every few milliseconds; that
 * interval is the precision of all timeouts.
 */
public final class Failover implements Room {

  private final Surroundings around;
  private final Regions regions;
  private final Timeline timeline;
  private final RegionComparison comparison;
  private final AtomicInteger begun = new AtomicInteger();

  /**
   * Creates the stage.
   *
   * @param awayShare the percentage of channels evacuated to remote regions; read for every request
   * @param budget pays for retries and hedges; every request deposits into it
   */
  public Failover(
      Regions regions,
      FailoverSettings settings,
      IntSupplier awayShare,
      RetryBudget budget,
      Clocks clocks,
      FailoverEvents events) {
    this.regions = regions;
    this.timeline = new Timeline(clocks, events);
    this.around =
        new Surroundings(
            new Home(regions, settings, awayShare, clocks, timeline),
            regions.peers().stream()
                .map(peer -> new Peer(peer, settings, clocks.ticker(), timeline))
                .toList(),
            settings,
            budget,
            clocks.ticker(),
            events,
            ConcurrentHashMap.newKeySet());
    this.comparison = new RegionComparison(around);
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> pass(Request<A> request, Call call) {
    around.budget().tried();
    Nature nature = Nature.of(request, call, regions.number(), around.settings().durability());
    Journey<A> journey = new Journey<>(begun.getAndIncrement(), request, call, nature, around);
    around.underWay().add(journey);
    journey.begin();
    return journey;
  }

  /** Drives probes, stall detection, the gradual return, hedges and timeouts. Does not block. */
  public void keepTime() {
    long now = around.ticker().nanos();
    around.home().look(now);
    around.peers().forEach(Peer::look);
    comparison.look(now);
    for (Journey<?> journey : around.underWay()) {
      journey.look(now);
    }
  }

  /** Returns a snapshot. Thread-safe and non-blocking. */
  public FailoverStatus status() {
    List<RegionStatus> all = new ArrayList<>();
    all.add(around.home().status());
    around.peers().forEach(peer -> all.add(peer.status()));
    ChannelBreakers channels = around.home().channels();
    return new FailoverStatus(
        all,
        channels.open(),
        channels.notWatched(),
        around.budget().spent(),
        around.budget().left(),
        timeline.all());
  }

  /** The state of the local region's breaker. */
  public BreakerState home() {
    return around.home().state();
  }

  public int underWay() {
    return around.underWay().size();
  }
}
