package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lists the channels that hold messages.
 *
 * @param after the previous page's cursor
 * @param limit 1 to {@value #MAX_LIMIT} channels
 */
public record Channels(Optional<ChannelId> after, int limit) implements Request<ChannelPage> {

  /** The maximum page size. */
  public static final int MAX_LIMIT = 1_000;

  public Channels {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw WeirException.invalid("limit %d: ask for 1 to %d channels".formatted(limit, MAX_LIMIT));
    }
  }

  @Override
  public CompletionStage<ChannelPage> ask(Messages messages, Call call) {
    return messages.channels(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.empty();
  }

  @Override
  public Class<ChannelPage> answerType() {
    return ChannelPage.class;
  }

  @Override
  public Kind kind() {
    return Kind.LISTING;
  }
}
