package dev.weir.node.copy.messages;

import dev.weir.messages.Answer;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Call;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Request;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Weir's messages, as the target of a copy. Thread-safe. Every method may block briefly. */
public interface MessageStore {

  /**
   * What a node accepts.
   *
   * @param clockDrift how far an id or an edit may lie in the future
   */
  record Limits(int contentBytes, int payloadBytes, Duration clockDrift) {}

  Limits limits();

  /** The id time from which storage format 2 applies; empty in format 1. */
  Optional<Instant> startOfFormat2();

  /** Serves a request in this region. A read shows every write that has ended before it. */
  <A extends Answer> CompletionStage<A> ask(Request<A> request, Call call);

  /**
   * Gives a stored message another author, body and edit time. The result wins over every earlier
   * write, and a deleted message stays deleted.
   */
  CompletionStage<?> replace(ChannelId channel, Message message, Call call);

  /** Finds the messages that were deleted in Weir, however long ago. */
  CompletionStage<Map<ChannelId, Set<MessageId>>> deleted(List<AppendAll> batches, Call call);

  /**
   * Lists the channels whose tokens lie in a range.
   *
   * @param last the last channel of the previous page
   */
  CompletionStage<List<ChannelId>> channels(
      TokenRange range, Optional<ChannelId> last, int limit, Call call);
}
