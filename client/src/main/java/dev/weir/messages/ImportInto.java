package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Claims a channel for one import of messages, and returns the deleted messages that the import
 * must not restore. Fails with {@link ErrorCode#IMPORT_UNDER_WAY} while another running import
 * holds the channel. {@link ImportProgress} keeps the claim alive. Import no id below the answer's
 * bound either, because its tombstone may be gone.
 *
 * @param importId the random id of the import run
 * @param from the lowest id that the import will still store in the channel
 */
public record ImportInto(ChannelId channel, UUID importId, MessageId from)
    implements Request<ImportDeletions> {

  @Override
  public CompletionStage<ImportDeletions> ask(Messages messages, Call call) {
    return messages.importInto(this, call);
  }

  @Override
  public Optional<ChannelId> routingKey() {
    return Optional.of(channel);
  }

  @Override
  public Class<ImportDeletions> answerType() {
    return ImportDeletions.class;
  }

  @Override
  public Kind kind() {
    return Kind.BULK_WRITE;
  }
}
