package dev.weir.node.chat.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Request;
import dev.weir.messages.Slice;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.topology.ChannelId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of each channel the local replicas have caught up on, so that a session from
 * another region can read locally. A read of all replicas repairs differences before it answers.
 * Afterwards the local region has every earlier write within the range of that page.
 *
 * <pre>
 *                       from                          now
 *   ─────────────────────┼─────────────────────────────►     ids of a channel
 *        may lack writes │ has all writes before {@code after}
 * </pre>
 *
 * <p>No clock or estimate is involved. Evicting a channel costs one more read of all regions.
 * Thread-safe.
 */
final class ReplicationProgress {

  private static final float LOAD_FACTOR = 0.75f;

  /**
   * The newest part of a channel, known to be complete locally.
   *
   * @param repairRead the read that repaired it
   * @param from its lowest id
   */
  private record RepairedRange(RepairRead repairRead, MessageId from) {}

  /**
   * A read of all replicas.
   *
   * @param number increases in start order
   * @param after remote session tokens that precede its start
   * @param formatRevision at its start
   */
  record RepairRead(long number, Tokens after, long formatRevision) {}

  private final int region;
  private final LongSupplier formatRevision;
  private final Map<ChannelId, RepairedRange> ranges;
  private long repairReads;

  /**
   * Creates an empty tracker.
   *
   * @param region the local region's number
   * @param maxChannels how many channels are remembered
   * @param formatRevision its change ends all ranges, because a repair holds for one storage format
   */
  ReplicationProgress(int region, int maxChannels, LongSupplier formatRevision) {
    this.formatRevision = formatRevision;
    this.region = region;
    this.ranges =
        new LinkedHashMap<>(16, LOAD_FACTOR, true) {
          @Override
          protected boolean removeEldestEntry(Map.Entry<ChannelId, RepairedRange> eldest) {
            return size() > maxChannels;
          }
        };
  }

  /**
   * The lowest id from which local replicas cover {@code seen}. Empty if unknown, or if the request
   * reaches further back.
   */
  Optional<MessageId> from(Request<?> request, Tokens seen) {
    RepairedRange range = rangeOf(request);
    return range == null
            || seen.more()
            || !range.repairRead.after.covers(remoteTokens(seen))
            || !mayBeWithin(range.from, request)
        ? Optional.empty()
        : Optional.of(range.from);
  }

  /** False if the answer certainly depends on ids below {@code from}. */
  private static boolean mayBeWithin(MessageId from, Request<?> request) {
    return switch (request) {
      case Get get -> get.id().compareTo(from) >= 0;
      case History history ->
          switch (history.slice()) {
            case Slice.Newest _, Slice.Since _ -> true;
            case Slice.Before(MessageId id) -> id.compareTo(from) > 0;
            case Slice.After(MessageId id, _) -> id.compareTo(from) >= 0;
            case Slice.Around(MessageId id) -> id.compareTo(from) >= 0;
          };
      default -> false;
    };
  }

  /** Whether the answer turned out not to depend on ids below {@code from}. */
  static boolean isWithin(MessageId from, Answer answer) {
    return !(answer instanceof Page page) || lowest(page).compareTo(from) >= 0;
  }

  /** Registers the start of a read of all replicas. */
  RepairRead startRepair(Request<?> request, Tokens seen) {
    RepairedRange range = rangeOf(request);
    Tokens after = range == null ? Tokens.NONE : range.repairRead.after;
    for (Token token : remoteTokens(seen).listed()) {
      after = ObservedTokens.remember(after, token);
    }
    synchronized (ranges) {
      repairReads++;
      return new RepairRead(repairReads, after, formatRevision.getAsLong());
    }
  }

  /** Records the range that a read repaired, unless a later read has already been recorded. */
  void recordRepair(RepairRead repairRead, Request<?> request, Answer answer) {
    if (!(request instanceof History history && answer instanceof Page page)) {
      return;
    }
    ChannelId channel = history.channel();
    MessageId lowest = lowest(page);
    synchronized (ranges) {
      RepairedRange known = ranges.get(channel);
      if (known != null && known.repairRead.number > repairRead.number) {
        return;
      }
      switch (history.slice()) {
        case Slice.Newest _, Slice.Since _ ->
            ranges.put(channel, new RepairedRange(repairRead, lowest));
        case Slice.Before(MessageId id) -> {
          if (known != null && joinsOn(known, id, lowest)) {
            ranges.put(channel, new RepairedRange(known.repairRead, lowest));
          }
        }
        case Slice.After _, Slice.Around _ -> {}
      }
    }
  }

  /** Whether a page below {@code id} extends the known range without a gap. */
  private static boolean joinsOn(RepairedRange known, MessageId id, MessageId lowest) {
    return id.compareTo(known.from) >= 0 && lowest.compareTo(known.from) < 0;
  }

  private @Nullable RepairedRange rangeOf(Request<?> request) {
    ChannelId channel = request.routingKey().orElseThrow();
    synchronized (ranges) {
      RepairedRange range = ranges.get(channel);
      return range != null && range.repairRead.formatRevision == formatRevision.getAsLong()
          ? range
          : null;
    }
  }

  private Tokens remoteTokens(Tokens seen) {
    return new Tokens(seen.outside(region), false);
  }

  /** The lowest id down to which the page is complete. */
  private static MessageId lowest(Page page) {
    return page.older().map(Slice.Before::id).orElse(MessageId.MIN);
  }
}
