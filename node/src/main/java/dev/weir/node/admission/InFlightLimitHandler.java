package dev.weir.node.admission;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Limits unanswered requests to the database and to other nodes. Reads that wait for a coalesced
 * query cost no work and have their own limits.
 */
public final class InFlightLimitHandler implements RequestHandler, SharedStage {

  /** The retry-after time of a refusal. */
  static final Duration BACK_OFF = Duration.ofMillis(100);

  private final RequestHandler next;
  private final int max;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger statements = new AtomicInteger();
  private final AtomicInteger reentered = new AtomicInteger();

  public InFlightLimitHandler(RequestHandler next, int max) {
    this.next = next;
    this.max = max;
  }

  /** Requests in flight. */
  public int count() {
    return inFlight.get() + statements.get();
  }

  public boolean hasNativeRequests() {
    return inFlight.get() > 0;
  }

  /** The requests of both ports, in native ones. */
  private static int weighed(int requests, int statements) {
    return requests + statements * Port.CQL.weight / Port.NATIVE.weight;
  }

  /** Whether a re-entered request has returned to a full node, or a request is being refused. */
  public boolean isExceeded() {
    return weighed(inFlight.get(), statements.get()) > max;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    return Callback.future(reply ->
        run(
            new NativeWork<>(request, call, NativeWork.Placement.UNKNOWN),
            later -> later.completeFrom(() -> next.handle(request, call)),
            reply));
  }

  @Override
  public <T> void run(Work<T> work, Consumer<Callback<T>> rest, Callback<T> reply) {
    if (work.isDryRun()) {
      rest.accept(reply);
      return;
    }
    boolean isNative = work.port() == Port.NATIVE;
    AtomicInteger count = isNative ? inFlight : statements;
    int own = count.incrementAndGet();
    if ((isNative ? weighed(own, statements.get()) : weighed(inFlight.get(), own)) > max) {
      count.decrementAndGet();
      reply.accept(null, refusal());
      return;
    }
    rest.accept((answer, failure) -> {
      count.decrementAndGet();
      reply.accept(answer, failure);
    });
  }

  private WeirException refusal() {
    return new WeirException(
        ErrorCode.OVERLOADED,
        "this node has reached its in-flight limit of %d requests".formatted(max),
        BACK_OFF);
  }

  /**
   * Returns a handler that sends an already counted request back to an earlier stage. The request
   * may then be counted again or join a flight, so its first count is suspended. The limit is exact
   * except for requests that finish simultaneously. Re-entered requests have an equal limit of
   * their own, which ends routing loops.
   */
  public RequestHandler reentryAt(RequestHandler entry) {
    return new RequestHandler() {
      @Override
      public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
        if (reentered.incrementAndGet() > max) {
          reentered.decrementAndGet();
          return CompletableFuture.failedFuture(refusal());
        }
        inFlight.decrementAndGet();
        return entry
            .handle(request, call)
            .whenComplete((served, failure) -> {
              inFlight.incrementAndGet();
              reentered.decrementAndGet();
            });
      }
    };
  }
}
