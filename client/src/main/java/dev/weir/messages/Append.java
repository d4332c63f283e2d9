package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Stores a message under an id chosen by the sender. The id's time is the write timestamp. */
public record Append(ChannelId channel, MessageId id, long author, Body body)
    implements Request<Acknowledged> {

  public Append {
    WeirException.requireValid(id);
  }

  @Override
  public CompletionStage<Acknowledged> ask(Messages messages, Call call) {
    return messages.append(this, call);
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
