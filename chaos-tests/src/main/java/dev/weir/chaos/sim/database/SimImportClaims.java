package dev.weir.chaos.sim.database;

import dev.weir.messages.Acknowledged;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Delete;
import dev.weir.messages.History;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Messages;
import dev.weir.messages.Slice;
import dev.weir.node.store.ImportClaimProtocol;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The import tables on simulated replicas. Replicas store only messages, so each row is a message
 * in a reserved channel. Rows do not expire.
 */
record SimImportClaims(Messages store) implements ImportClaimProtocol.Table {

  private static final ChannelId RUNNING = new ChannelId(-1);

  /** Ids below this date from 2015, so they pass the check for future timestamps. */
  private static final long IDS = 1L << 50;

  /** Notes that an import runs, or has ended. */
  CompletionStage<Acknowledged> note(ImportProgress progress, Call call) {
    MessageId row = idOf(progress.importId().getLeastSignificantBits());
    return progress.running()
        ? store.append(new Append(RUNNING, row, 0, Body.of(progress.importId().toString())), call)
        : store.delete(new Delete(RUNNING, row, new MessageId(2 * IDS).unixMicros()), call);
  }

  @Override
  public CompletionStage<List<UUID>> runningImports(Call call) {
    return rows(RUNNING, call).thenApply(rows -> rows.map(UUID::fromString).toList());
  }

  @Override
  public CompletionStage<List<ChannelId>> claimed(
      UUID importId, List<ChannelId> channels, Call call) {
    return rows(claimsOf(importId), call)
        .thenApply(rows ->
            rows.map(row -> new ChannelId(Long.parseLong(row)))
                .filter(channels::contains)
                .toList());
  }

  @Override
  public CompletionStage<?> insert(ImportChannels claim, Call call) {
    List<Message> rows =
        claim.channels().stream()
            .map(channel ->
                Message.created(idOf(channel.value()), 0, Body.of(Long.toString(channel.value()))))
            .toList();
    return store.appendAll(new AppendAll(claimsOf(claim.importId()), rows), call);
  }

  private CompletionStage<Stream<String>> rows(ChannelId table, Call call) {
    return store
        .history(new History(table, Slice.newest(), History.MAX_LIMIT), call)
        .thenApply(page -> page.messages().stream().map(Message::content));
  }

  private static ChannelId claimsOf(UUID importId) {
    return new ChannelId(importId.getMostSignificantBits() | Long.MIN_VALUE);
  }

  private static MessageId idOf(long key) {
    return new MessageId(Math.floorMod(key, IDS));
  }
}
