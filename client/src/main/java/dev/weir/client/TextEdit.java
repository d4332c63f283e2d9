package dev.weir.client;

import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Edit;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.Payload;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An edit that keeps the message's payload. The database stores text and payload in one cell, so
 * the payload is read and written back. If no read returns the payload, nothing is written.
 *
 * <p>The edit gets its timestamp before the read. Consecutive edits of one caller therefore keep
 * their order, whichever read ends first.
 *
 * @param edit the new text, with an empty payload
 * @param write the edit's call; the reads share its deadline
 */
record TextEdit(RequestHandler session, Edit edit, Call write) {

  /** Reads the payload and writes the edit. */
  CompletionStage<Void> start() {
    return session
        .handle(get(), readAt(ReadLevel.SESSION))
        .thenCompose(local ->
            suffices(local)
                ? CompletableFuture.completedStage(local.answer())
                : session.get(get(), readAt(ReadLevel.STRONG)))
        .thenCompose(found -> session.edit(withPayloadOf(found), write))
        .thenAccept(acknowledged -> {});
  }

  /** Another region may hold a message that is missing here, or a degraded one's newer payload. */
  private static boolean suffices(Served<Found> local) {
    return local.answer().message().isPresent() && local.receipt().degraded().isEmpty();
  }

  private Get get() {
    return new Get(edit.channel(), edit.id());
  }

  /** Returns the call options for a read that belongs to the edit's trace. */
  private Call readAt(ReadLevel level) {
    return Call.by(write.deadline()).with(write.caller()).at(level);
  }

  private Edit withPayloadOf(Found found) {
    Payload payload = found.message().orElseThrow(this::missing).body().payload();
    return new Edit(
        edit.channel(), edit.id(), new Body(edit.body().content(), payload), edit.atMicros());
  }

  /** The message's append may still arrive, and an edit with an empty payload would override it. */
  private WeirException missing() {
    return WeirException.invalid(
            "message %s of channel %s is deleted or not yet stored, so the edit cannot keep its payload"
                .formatted(edit.id(), edit.channel()))
        .withAdvice(
            "Nothing was changed. Edit the message after its append has succeeded, or pass a Body"
                + " with the payload.");
  }
}
