package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Stores several messages of a channel, for imports and backfills.
 *
 * @param messages 1 to {@value #MAX_MESSAGES} unedited messages, at most {@link #MAX_BYTES} in
 *     total
 */
public record AppendAll(ChannelId channel, List<Message> messages)
    implements Request<Acknowledged> {

  /** The maximum number of messages per request. */
  public static final int MAX_MESSAGES = 500;

  /** The maximum total size of the bodies, so that the request fits in a frame. */
  public static final int MAX_BYTES = 768 * 1024;

  public AppendAll {
    messages = List.copyOf(messages);
    requireValid(messages);
  }

  static void requireValid(List<Message> messages) {
    if (messages.isEmpty() || messages.size() > MAX_MESSAGES) {
      throw WeirException.invalid(
          "%d messages: append 1 to %d at once".formatted(messages.size(), MAX_MESSAGES));
    }
    long bytes = 0;
    for (Message message : messages) {
      bytes += message.body().bytes();
      WeirException.requireValid(message.id());
      if (message.editedAt().isPresent()) {
        throw WeirException.invalid(
            "message %s: append it first, then edit it".formatted(message.id()));
      }
    }
    if (bytes > MAX_BYTES) {
      throw WeirException.invalid(
          "%d bytes of bodies: append up to %d at once".formatted(bytes, MAX_BYTES));
    }
  }

  @Override
  public CompletionStage<Acknowledged> ask(Messages messages, Call call) {
    return messages.appendAll(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.of(channel);
  }

  @Override
  public Class<Acknowledged> answerType() {
    return Acknowledged.class;
  }

  @Override
  public Kind kind() {
    return Kind.BULK_WRITE;
  }
}
