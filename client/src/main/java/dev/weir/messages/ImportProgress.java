package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Records an import's progress. A running import sends it every 10 s; its exclusive claims on
 * channels expire after a minute without it.
 *
 * @param importId the random id of the import run
 * @param previous the interrupted run that this one resumes. Fails with {@link
 *     ErrorCode#IMPORT_UNKNOWN} unless that run is known to have reached {@code done}
 * @param done the number of source lines stored or rejected, 0 or more
 * @param running false at the end, which releases the channels. If {@code done} is also 0, the
 *     import's record is deleted
 */
public record ImportProgress(UUID importId, Optional<UUID> previous, long done, boolean running)
    implements Request<Acknowledged> {

  public ImportProgress {
    if (done < 0) {
      throw WeirException.invalid("import progress of %d lines: use 0 or more".formatted(done));
    }
  }

  @Override
  public CompletionStage<Acknowledged> ask(Messages messages, Call call) {
    return messages.importProgress(this, call);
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
    return Kind.WRITE;
  }
}
