package dev.weir.node.copy;

import dev.weir.client.transport.Ground;
import dev.weir.messages.Answer;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Call;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Messages;
import dev.weir.messages.Request;
import dev.weir.node.chat.store.CopiedMessages;
import dev.weir.node.chat.store.CqlStore;
import dev.weir.node.chat.store.layout.StorageFormat;
import dev.weir.node.copy.messages.MessageCopy;
import dev.weir.node.copy.messages.MessageStore;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.wiring.NodeCore;
import dev.weir.topology.ChannelId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Makes this node's message tables the target of {@code weir copy --into weir}, which turns the
 * rows of an application's table into Weir's messages.
 */
final class NodeMessageCopy implements MessageStore {

  private final Messages pipeline;
  private final CqlStore store;
  private final Limits limits;

  /** Prepared on first use, so that a node without a copy pays nothing. */
  private @Nullable CopiedMessages copied;

  NodeMessageCopy(Messages pipeline, CqlStore store, Limits limits) {
    this.pipeline = pipeline;
    this.store = store;
    this.limits = limits;
  }

  /** Does not block. */
  static MessageCopy create(NodeConfig config, NodeCore core, CqlStore store, Ground ground) {
    var limits =
        new Limits(
            config.limits().contentBytes(),
            config.limits().payloadBytes(),
            config.store().clockDrift());
    return new MessageCopy(
        new NodeMessageCopy(core.handler(), store, limits),
        CopyClock.sleeping(ground.wall(), ground.ticker()::nanos));
  }

  @Override
  public Limits limits() {
    return limits;
  }

  @Override
  public Optional<Instant> startOfFormat2() {
    return Optional.of(store.format().row().format())
        .filter(StorageFormat::isSwitched)
        .map(format -> Instant.ofEpochMilli(format.fromMillis()));
  }

  /**
   * Bulk requests pass admission control, where they have the lowest priority. The others go to the
   * store: in the pipeline they would rank with the application's, and a read could be coalesced
   * with an earlier query.
   */
  @Override
  public <A extends Answer> CompletionStage<A> ask(Request<A> request, Call call) {
    return request.isBulk() ? request.ask(pipeline, call.stay()) : request.ask(store, call);
  }

  @Override
  public CompletionStage<?> replace(ChannelId channel, Message message, Call call) {
    return copied().replace(channel, message, call);
  }

  @Override
  public CompletionStage<Map<ChannelId, Set<MessageId>>> deleted(
      List<AppendAll> batches, Call call) {
    return copied().deleted(batches, call);
  }

  @Override
  public CompletionStage<List<ChannelId>> channels(
      TokenRange range, Optional<ChannelId> last, int limit, Call call) {
    return copied().channels(range.after(), range.upTo(), last, limit, call);
  }

  private synchronized CopiedMessages copied() {
    if (copied == null) {
      copied = store.copiedMessages();
    }
    return copied;
  }
}
