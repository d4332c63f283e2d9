package dev.weir.node.coalesce;

import dev.weir.node.budget.RetryBudget;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The channels that share one lock: all busy ones and the most recently used idle ones. */
final class FlightTableStripe {

  private final Map<ChannelId, ChannelFlights> busy = new HashMap<>();
  private final Map<ChannelId, ChannelFlights> idle;
  private final int region;
  private final FlightSettings settings;
  private final FlightEvents events;

  /** Read without the lock, to skip idle stripes. */
  private volatile boolean quiet = true;

  FlightTableStripe(int region, FlightSettings settings, int maxIdle, FlightEvents events) {
    this.region = region;
    this.settings = settings;
    this.events = events;
    this.idle =
        new LinkedHashMap<>() {
          @Override
          protected boolean removeEldestEntry(Map.Entry<ChannelId, ChannelFlights> eldest) {
            return size() > maxIdle;
          }
        };
  }

  /** Runs {@code work} under the lock. It must not call other stages or complete futures. */
  synchronized <R> R with(ChannelId channel, Function<ChannelFlights, R> work) {
    ChannelFlights flights = busy.get(channel);
    boolean wasBusy = flights != null;
    if (flights == null) {
      flights = idle.remove(channel);
    }
    if (flights == null) {
      flights = new ChannelFlights(region, settings, events);
    }
    R result = work.apply(flights);
    keep(channel, flights, wasBusy);
    return result;
  }

  private void keep(ChannelId channel, ChannelFlights flights, boolean wasBusy) {
    if (flights.isIdle()) {
      if (wasBusy) {
        busy.remove(channel);
      }
      idle.put(channel, flights);
    } else if (!wasBusy) {
      busy.put(channel, flights);
    }
    if (quiet != busy.isEmpty()) {
      quiet = busy.isEmpty();
    }
  }

  /** Whether no channel has flights or batches. */
  boolean isIdle() {
    return quiet;
  }

  synchronized void expireWaiters(long nowNanos, List<Waiter<?>> expired) {
    withBusy(flights -> flights.expireWaiters(nowNanos, expired));
  }

  /** Skips idle channels, which have no batches. */
  synchronized List<Flight<?>> startBatches(ChannelId channel, long nowNanos) {
    return busy.containsKey(channel)
        ? with(channel, flights -> flights.startBatches(nowNanos))
        : List.of();
  }

  /** Collects the due batches and hedges of all channels. */
  synchronized void startBatches(long nowNanos, RetryBudget budget, List<Flight<?>> started) {
    withBusy(flights -> {
      started.addAll(flights.startBatches(nowNanos));
      started.addAll(flights.hedge(nowNanos, budget));
    });
  }

  private void withBusy(Consumer<ChannelFlights> work) {
    for (var channels = busy.entrySet().iterator(); channels.hasNext(); ) {
      Map.Entry<ChannelId, ChannelFlights> channel = channels.next();
      ChannelFlights flights = channel.getValue();
      work.accept(flights);
      if (flights.isIdle()) {
        idle.put(channel.getKey(), flights);
        channels.remove();
      }
    }
    quiet = busy.isEmpty();
  }

  synchronized int flights() {
    int flights = 0;
    for (ChannelFlights channel : busy.values()) {
      flights += channel.size();
    }
    return flights;
  }

  synchronized int fullest() {
    int most = 0;
    for (ChannelFlights channel : busy.values()) {
      most = Math.max(most, channel.fullest());
    }
    return most;
  }

  synchronized List<ChannelId> remembered() {
    List<ChannelId> all = new ArrayList<>(busy.keySet());
    all.addAll(idle.keySet());
    return all;
  }
}
