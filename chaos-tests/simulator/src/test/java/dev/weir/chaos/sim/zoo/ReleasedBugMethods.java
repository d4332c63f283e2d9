package dev.weir.chaos.sim.zoo;

import dev.weir.client.WeirClient;
import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Call;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Edit;
import dev.weir.messages.MessageId;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import java.util.concurrent.CompletionStage;

/** Replacement methods for {@link ReleasedBugs}. */
public final class ReleasedBugMethods {

  private ReleasedBugMethods() {}

  /** Replaces admission: advances the node's clock to each write and rejects nothing. */
  public static CompletionStage<?> passAndFollow(Object admission, Request<?> request, Call call) {
    RequestHandler next = (RequestHandler) ReflectiveAccess.field(admission, "next");
    if (request.isRead()) {
      return next.handle(
          request, (Call) ReflectiveAccess.call(admission, "isolateFutureTokens", call));
    }
    HybridClock clock = (HybridClock) ReflectiveAccess.field(admission, "clock");
    return next.handle(request, call)
        .whenComplete((served, failure) -> {
          if (failure == null) {
            follow(clock, request);
          }
        });
  }

  private static void follow(HybridClock clock, Request<?> request) {
    switch (request) {
      case Append append -> clock.observe(append.id());
      case AppendAll all -> all.messages().forEach(message -> clock.observe(message.id()));
      case Edit edit -> clock.observe(edit.atMicros());
      case Delete delete -> clock.observe(delete.atMicros());
      case DeleteBulk bulk -> clock.observe(bulk.atMicros());
      default -> {}
    }
  }

  /** Sets a range deletion's timestamp to the current time, regardless of its bound. */
  public static long now(Object channel, MessageId bound) {
    return ((WeirClient) ReflectiveAccess.field(channel, "client")).nextMicros();
  }
}
