package dev.weir.chaos.drill;

import dev.weir.chaos.checker.LostWrites;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.RegionEndpoints;
import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.Outcome;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.chaos.history.VersionedContent;
import dev.weir.chaos.workload.ChannelContentsReader;
import dev.weir.client.WeirClient;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the drill's channels and compares their contents with the acknowledged writes. */
final class ContentCheck {

  private final DrillSpec spec;
  private final DrillLoad drillLoad;
  private final Ticker ticker;

  ContentCheck(DrillSpec spec, DrillLoad drillLoad, Ticker ticker) {
    this.spec = spec;
    this.drillLoad = drillLoad;
    this.ticker = ticker;
  }

  /**
   * Reads all channels at level STRONG, retrying for the drill's {@code patience}. Omits unreadable
   * channels.
   */
  Map<Integer, Map<Long, Integer>> everywhere(RegionEndpoints through) {
    Map<Integer, Map<Long, Integer>> contents = new HashMap<>();
    try (WeirClient client = drillLoad.direct(through)) {
      var _ =
          Eventually.holdsWithin(spec.timing().patience(), () -> readAll(client, contents), ticker);
    } catch (WeirException _) {
      // The region is unreachable. The report counts the unread channels.
    }
    return contents;
  }

  private boolean readAll(WeirClient client, Map<Integer, Map<Long, Integer>> contents) {
    ChannelContentsReader reader = new ChannelContentsReader(client, ReadLevel.STRONG, ticker);
    try {
      for (int channel = 0; channel < spec.load().channels(); channel++) {
        if (!contents.containsKey(channel)) {
          contents.put(channel, reader.of(new ChannelId(drillLoad.firstChannel() + channel)));
        }
      }
      return true;
    } catch (WeirException e) {
      return false;
    }
  }

  /**
   * Counts the acknowledged writes that each region lacks; -1 if it is unreadable. Waits up to
   * {@code patience} for zero.
   */
  Map<String, Long> missing(List<RegionEndpoints> targets) {
    Map<String, Long> missing = new LinkedHashMap<>();
    for (RegionEndpoints target : targets) {
      try (WeirClient client = drillLoad.direct(target)) {
        var _ =
            Eventually.holdsWithin(
                spec.timing().patience(),
                () -> {
                  long lacking =
                      losses(client, drillLoad.history()).map(LostWrites::missing).orElse(-1L);
                  missing.put(target.region().name(), lacking);
                  return lacking == 0;
                },
                ticker);
      } catch (WeirException _) {
        missing.put(target.region().name(), -1L);
      }
    }
    return missing;
  }

  /** Reads all channels in one region; empty if that fails. */
  Optional<Map<Integer, Map<Long, Integer>>> contents(RegionEndpoints survivor) {
    Map<Integer, Map<Long, Integer>> contents = new HashMap<>();
    try (WeirClient client = drillLoad.direct(survivor)) {
      ChannelContentsReader reader = new ChannelContentsReader(client, ReadLevel.SESSION, ticker);
      for (int channel = 0; channel < spec.load().channels(); channel++) {
        contents.put(channel, reader.of(new ChannelId(drillLoad.firstChannel() + channel)));
      }
      return Optional.of(contents);
    } catch (WeirException e) {
      return Optional.empty();
    }
  }

  private Optional<LostWrites> losses(WeirClient client, RecordedHistory history) {
    ChannelContentsReader reader = new ChannelContentsReader(client, ReadLevel.SESSION, ticker);
    try {
      return Optional.of(
          LostWrites.of(
              history, channel -> reader.of(new ChannelId(drillLoad.firstChannel() + channel))));
    } catch (WeirException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the writes acknowledged before {@code nanos}. Other deletions are included with an
   * unknown outcome.
   */
  static RecordedHistory before(RecordedHistory history, long nanos) {
    RecordedHistory earlier = new RecordedHistory();
    int size = history.size();
    for (int i = 0; i < size; i++) {
      Operation each = history.operation(i);
      if (each.action() instanceof Action.Write write) {
        boolean isEarlier = each.isOk() && each.span().endedNanos() - nanos < 0;
        if (isEarlier) {
          earlier.add(each);
        } else if (write.version() == VersionedContent.DELETED) {
          earlier.add(
              new Operation(
                  each.session(),
                  each.channel(),
                  write,
                  Outcome.UNKNOWN,
                  each.span(),
                  each.terms(),
                  each.metadata()));
        }
      }
    }
    return earlier;
  }
}
