package dev.weir.chaos.sim;

import dev.weir.chaos.evidence.FinalContents;
import dev.weir.chaos.history.VersionedContent;
import dev.weir.client.WeirClient;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reads a whole channel asynchronously, page by page. */
final class ChannelScan {

  private static final int LIMIT = 200;
  private static final int MOST_TRIES = 5;

  private final WeirClient client;
  private final ReadLevel level;
  private final int region;
  private final Consumer<FinalContents> done;
  private final Consumer<String> failed;
  private final Map<Long, Integer> contents = new TreeMap<>();
  private int tries;

  /**
   * Creates a scan.
   *
   * @param region see {@link FinalContents}
   * @param failed called if a page cannot be read
   */
  ChannelScan(
      WeirClient client,
      ReadLevel level,
      int region,
      Consumer<FinalContents> done,
      Consumer<String> failed) {
    this.client = client;
    this.level = level;
    this.region = region;
    this.done = done;
    this.failed = failed;
  }

  void begin(ChannelId channel, int number) {
    read(channel, number, Slice.newest());
  }

  private void read(ChannelId channel, int number, Slice slice) {
    History history = new History(channel, slice, LIMIT);
    var unused =
        client
            .handle(history, client.call().at(level))
            .whenComplete((served, failure) -> {
              if (failure == null && isOfRegion(served.receipt())) {
                took(channel, number, served.answer());
              } else if (++tries < MOST_TRIES) {
                read(channel, number, slice);
              } else {
                failed.accept(
                    "channel %d of region %d: %s"
                        .formatted(number, region, failure == null ? served.receipt() : failure));
              }
            });
  }

  /** An answer from another region says nothing about this region's contents. */
  private boolean isOfRegion(Receipt receipt) {
    return region == FinalContents.EVERY_REGION
        || receipt.token().filter(token -> token.region() == region).isPresent();
  }

  private void took(ChannelId channel, int number, Page page) {
    for (Message message : page.messages()) {
      contents.put(message.id().value(), VersionedContent.of(message));
    }
    Optional<Slice.Before> older = page.older();
    if (older.isPresent()) {
      read(channel, number, older.get());
    } else {
      done.accept(new FinalContents(number, region, contents));
    }
  }
}
