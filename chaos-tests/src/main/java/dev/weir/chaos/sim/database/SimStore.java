package dev.weir.chaos.sim.database;

import dev.weir.chaos.sim.kernel.SimHost;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.BulkProgress;
import dev.weir.messages.Call;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.messages.Deadline;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Durability;
import dev.weir.messages.Edit;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.WeirException;
import dev.weir.node.store.FutureTimestampCheck;
import dev.weir.node.store.ImportClaimProtocol;
import dev.weir.node.store.RowCells;
import dev.weir.node.store.Store;
import dev.weir.node.store.StoreSettings;
import dev.weir.node.store.format.FormatGate;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A node's store on the simulated database, with the consistency levels, timeouts and errors of the
 * CQL store.
 */
public final class SimStore implements Store {

  private static final Acknowledged DONE = new Acknowledged();

  private final SimDatabase database;
  private final StatementExecutor statements;
  private final FutureTimestampCheck timestamps;
  private final FormatGate<SimBuckets> gate;

  /** Creates a store that dies with the node's process. */
  public SimStore(
      SimDatabase database, SimHost node, int region, StoreSettings settings, StoragePlan storage) {
    this.database = database;
    this.statements = new StatementExecutor(database, node, region, settings);
    this.timestamps = new FutureTimestampCheck(node.wall(), settings.clockDrift());
    this.gate =
        new FormatGate<>(
            call -> statements.read(0, call, _ -> database.keyspace().format()),
            format -> new SimBuckets(format, statements, database, node, storage),
            node.wall(),
            node.ticker(),
            storage.lease());
  }

  StatementExecutor statements() {
    return statements;
  }

  @Override
  public CompletionStage<Page> history(History request, Call call) {
    return gate.read(call, buckets -> buckets.history(request, call));
  }

  @Override
  public CompletionStage<Found> get(Get request, Call call) {
    return gate.read(call, buckets -> buckets.get(request, call));
  }

  @Override
  public CompletionStage<Acknowledged> append(Append request, Call call) {
    return checked(() -> {
      timestamps.check(request.id());
      return append(
          request.channel(),
          List.of(Message.created(request.id(), request.author(), request.body())),
          call);
    });
  }

  @Override
  public CompletionStage<Acknowledged> appendAll(AppendAll request, Call call) {
    return checked(() -> {
      request.messages().forEach(message -> timestamps.check(message.id()));
      return append(request.channel(), request.messages(), call);
    });
  }

  @Override
  public CompletionStage<Acknowledged> edit(Edit request, Call call) {
    return checked(() -> {
      timestamps.check(request.atMicros());
      RowCells cells = RowCells.edited(request.body(), request.atMicros());
      return write(request.channel(), List.of(request.id()), cells, call);
    });
  }

  @Override
  public CompletionStage<Acknowledged> delete(Delete request, Call call) {
    return checked(() -> {
      timestamps.check(request.atMicros());
      RowCells cells = RowCells.deleted(request.atMicros());
      return write(request.channel(), List.of(request.id()), cells, call);
    });
  }

  @Override
  public CompletionStage<BulkProgress> deleteBulk(DeleteBulk request, Call call) {
    return checked(() -> {
      timestamps.check(request.atMicros());
      ChannelId channel = request.channel();
      long atMicros = request.atMicros();
      CompletionStage<?> deleted =
          switch (request.selection()) {
            case DeleteBulk.Ids some ->
                write(channel, some.ids(), RowCells.deleted(atMicros), call);
            case DeleteBulk.Before before ->
                statements.write(
                    new Mutation.Below(channel.value(), before.id().value(), atMicros), call);
          };
      return deleted.thenApply(done -> new BulkProgress(Optional.empty()));
    });
  }

  @Override
  public CompletionStage<Acknowledged> importProgress(ImportProgress request, Call call) {
    return new SimImportClaims(this).note(request, call);
  }

  @Override
  public CompletionStage<ChannelPage> importChannels(ImportChannels request, Call call) {
    return new ImportClaimProtocol(new SimImportClaims(this))
        .claim(request, call)
        .thenApply(_ -> new ChannelPage(List.of(), Optional.empty()));
  }

  /** Lists one replica's channels. The operation has no consistency guarantee. */
  @Override
  public CompletionStage<ChannelPage> channels(Channels request, Call call) {
    return statements.read(0, call, CoordinatedRead.Level.ONE, merged -> channels(request));
  }

  private ChannelPage channels(Channels request) {
    long after = request.after().map(ChannelId::value).orElse(Long.MIN_VALUE);
    List<ChannelId> found =
        database.replicas(statements.region()).getFirst().channels().keySet().stream()
            .filter(channel -> channel > after)
            .limit(request.limit() + 1L)
            .map(ChannelId::new)
            .toList();
    if (found.size() <= request.limit()) {
      return new ChannelPage(found, Optional.empty());
    }
    List<ChannelId> part = found.subList(0, request.limit());
    return new ChannelPage(part, Optional.of(part.getLast()));
  }

  private CompletionStage<Acknowledged> append(
      ChannelId channel, List<Message> messages, Call call) {
    return gate.write(call, buckets -> buckets.append(channel, messages, call))
        .thenApply(done -> DONE);
  }

  private CompletionStage<Acknowledged> write(
      ChannelId channel, List<MessageId> ids, RowCells cells, Call call) {
    return gate.write(call, buckets -> buckets.write(channel, ids, cells, call))
        .thenApply(done -> DONE);
  }

  @Override
  public CompletionStage<?> probe(Deadline deadline) {
    return statements.read(
        0, Call.by(deadline), CoordinatedRead.Level.QUORUM, merged -> Durability.REGION);
  }

  @Override
  public boolean spansRegions() {
    return statements.spansRegions();
  }

  @Override
  public String consistency(ReadLevel level) {
    return switch (statements.level(level)) {
      case ONE -> "LOCAL_ONE";
      case QUORUM -> "LOCAL_QUORUM";
      case SERIAL -> "SERIAL";
      case ALL -> "ALL";
    };
  }

  @Override
  public long connectedNodes() {
    return statements.connected();
  }

  private static <A> CompletionStage<A> checked(Supplier<CompletionStage<A>> work) {
    try {
      return work.get();
    } catch (WeirException e) {
      return CompletableFuture.failedStage(e);
    }
  }
}
