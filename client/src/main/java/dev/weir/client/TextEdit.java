package dev.weir.client;

import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Edit;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.Payload;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.WeirException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An edit that keeps the message's payload. The database stores text and payload in one cell, so
 * the payload is read and written back.
 *
 * <p>The edit gets its timestamp before the read. Consecutive edits of one caller therefore keep
 * their order, whichever read ends first.
 *
 * @param edit the new text, with an empty payload
 * @param write the edit's call; the first read shares its deadline
 * @param halfway the second read's deadline, which leaves time for the edit
 */
record TextEdit(Session session, Edit edit, Call write, Deadline halfway) {

  /** Reads the payload and writes the edit. Blocks. */
  void run() {
    Found found;
    try {
      found = session.execute(get(), readBy(write.deadline()));
      if (found.message().isEmpty()) {
        found = searchAllReplicas();
      }
    } catch (WeirException e) {
      found = nothingIfForbidden(e);
    }
    session.execute(withPayloadOf(found), write);
  }

  /** As {@link #run}, without blocking. */
  CompletionStage<Void> start() {
    return session
        .get(get(), readBy(write.deadline()))
        .thenCompose(found ->
            found.message().isEmpty()
                ? session.get(get(), strong()).exceptionally(failure -> found)
                : CompletableFuture.completedStage(found))
        .exceptionally(failure -> nothingIfForbidden(WeirException.of(failure)))
        .thenCompose(found -> session.edit(withPayloadOf(found), write))
        .thenAccept(acknowledged -> {});
  }

  private Get get() {
    return new Get(edit.channel(), edit.id());
  }

  /**
   * Reads the message at level STRONG, because another region may hold it. A failed read counts as
   * not found, because a replica that is down must not stop the edit.
   */
  private Found searchAllReplicas() {
    try {
      return session.execute(get(), strong());
    } catch (WeirException e) {
      return new Found(Optional.empty());
    }
  }

  private Call strong() {
    return readBy(halfway).at(ReadLevel.STRONG);
  }

  /** Returns the call options for a read that belongs to the edit's trace. */
  private Call readBy(Deadline deadline) {
    return Call.by(deadline).with(write.caller());
  }

  /**
   * Treats a FORBIDDEN read as not found, because an access token with only the role "write" may
   * edit. Such an edit stores an empty payload. Throws any other failure.
   */
  private static Found nothingIfForbidden(WeirException failure) {
    if (failure.code() != ErrorCode.FORBIDDEN) {
      throw failure;
    }
    return new Found(Optional.empty());
  }

  private Edit withPayloadOf(Found found) {
    Payload payload = found.message().map(stored -> stored.body().payload()).orElse(Payload.EMPTY);
    return new Edit(
        edit.channel(), edit.id(), new Body(edit.body().content(), payload), edit.atMicros());
  }
}
