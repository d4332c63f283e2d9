package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A read or write request.
 *
 * @param <A> the type of its answer
 */
public sealed interface Request<A extends Answer>
    permits History,
        Get,
        Append,
        AppendAll,
        Edit,
        Delete,
        DeleteBulk,
        Channels,
        ImportInto,
        ImportProgress,
        ImportChannels,
        NameChannels,
        GetChannelNames,
        AppendBatches,
        FindUsedChannels {

  /** Calls the method of {@code messages} that serves this request. */
  CompletionStage<A> ask(Messages messages, Call call);

  /** The answer's class, for validating responses. */
  Class<A> answerType();

  /** The channel whose owner serves this request; empty if any node can. */
  Optional<ChannelId> routingKey();

  /** Classifies the request. There is no default, so each new request type must choose. */
  Kind kind();

  /**
   * Whether the request reads one channel's messages. Nodes coalesce or hedge only such requests.
   */
  default boolean isRead() {
    return switch (kind()) {
      case READ -> true;
      case LISTING, WRITE, BULK_WRITE -> false;
    };
  }

  /** Whether the request may change stored data. */
  default boolean isWrite() {
    return switch (kind()) {
      case WRITE, BULK_WRITE -> true;
      case READ, LISTING -> false;
    };
  }

  /** Whether the request covers many rows, so it may be slow on a healthy database. */
  default boolean isBulk() {
    return switch (kind()) {
      case LISTING, BULK_WRITE -> true;
      case READ, WRITE -> false;
    };
  }

  /** What a request does to stored data. */
  enum Kind {
    /** Reads messages of one channel. */
    READ,
    /** Reads facts about many channels. */
    LISTING,
    /** Changes one message or record. */
    WRITE,
    /** May change many messages or channels. */
    BULK_WRITE
  }
}
