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
        GetChannelNames {

  /** Calls the method of {@code messages} that serves this request. */
  CompletionStage<A> ask(Messages messages, Call call);

  /** The answer's class, for validating responses. */
  Class<A> answerType();

  /** The channel whose owner serves this request; empty if any node can. */
  Optional<ChannelId> routingKey();

  /** Whether the request may change stored data. */
  default boolean isWrite() {
    return !(this instanceof History
        || this instanceof Get
        || this instanceof Channels
        || this instanceof GetChannelNames);
  }
}
