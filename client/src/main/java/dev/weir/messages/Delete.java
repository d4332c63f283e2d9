package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Deletes a message permanently. Neither an edit nor a retried append restores it.
 *
 * @param atMicros the write timestamp, in microseconds since 1970; later than the id's time
 */
public record Delete(ChannelId channel, MessageId id, long atMicros)
    implements Request<Acknowledged> {

  public Delete {
    WeirException.requireAfter(id, atMicros);
  }

  @Override
  public CompletionStage<Acknowledged> ask(Messages messages, Call call) {
    return messages.delete(this, call);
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
    return Kind.WRITE;
  }
}
