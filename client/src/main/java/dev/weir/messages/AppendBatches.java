package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Stores messages of several channels, for imports of many small channels. The request is not
 * atomic, and is safe to retry.
 *
 * <p>Any node serves it, so the owner nodes, which coalesce the channels' reads, do not see the
 * write. A read without the write's session token may thus join an earlier query and miss the
 * write.
 *
 * @param batches 1 to {@value #MAX_BATCHES}; the limits of {@link AppendAll} apply to their total
 */
public record AppendBatches(List<AppendAll> batches) implements Request<Acknowledged> {

  /** The maximum number of batches in one request. */
  public static final int MAX_BATCHES = 100;

  public AppendBatches {
    batches = List.copyOf(batches);
    if (batches.isEmpty() || batches.size() > MAX_BATCHES) {
      throw WeirException.invalid(
          "%d batches: append 1 to %d at once".formatted(batches.size(), MAX_BATCHES));
    }
    AppendAll.requireValid(messagesOf(batches));
  }

  /** The messages of all batches. */
  public List<Message> messages() {
    return messagesOf(batches);
  }

  private static List<Message> messagesOf(List<AppendAll> batches) {
    return batches.stream().flatMap(batch -> batch.messages().stream()).toList();
  }

  @Override
  public CompletionStage<Acknowledged> ask(Messages messages, Call call) {
    return messages.appendBatches(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.empty();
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
