package dev.weir.node.server.port;

import dev.weir.client.ids.WorkerLease;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.MessageId;
import dev.weir.messages.RequestHandler;
import dev.weir.node.foundation.requests.RequestObservers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Server services for tests, with a given handler and id generator and one fixed lease. */
final class FakeServices {

  static final Reply.Leased LEASED =
      new Reply.Leased(new WorkerLease(0, 3, 1, 2), Duration.ofSeconds(1));

  private FakeServices() {}

  static ServerServices of(RequestHandler messages, LongFunction<MessageId> naming) {
    return new ServerServices(
        messages,
        naming,
        (query, deadline) -> CompletableFuture.completedFuture(LEASED),
        channel -> Optional.empty(),
        () -> 0,
        new RequestObservers());
  }
}
