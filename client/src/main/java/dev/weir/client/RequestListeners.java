package dev.weir.client;

import dev.weir.client.protocol.Query;
import dev.weir.client.transport.RequestDispatcher;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Times a client's requests for its listeners. Reads no clock while there are none. Thread-safe.
 */
final class RequestListeners {

  private static final ClassValue<String> OPERATIONS =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          // The other types are requests, whose class names are part of the API.
          return type == Query.NameMessage.class
              ? "generate_id"
              : type.getSimpleName().replaceAll("\\B(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
        }
      };

  private final List<RequestListener> listeners = new CopyOnWriteArrayList<>();
  private final Ticker ticker;

  RequestListeners(Ticker ticker) {
    this.ticker = ticker;
  }

  void add(RequestListener listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /** Returns a sender that reports each of its queries. */
  RequestDispatcher.Sender observing(RequestDispatcher.Sender sender) {
    return (query, deadline, callbacks) ->
        observe(query.getClass(), () -> sender.submit(query, deadline, callbacks));
  }

  /** Submits a request of this type, and reports its outcome. */
  <T> CompletableFuture<T> observe(Class<?> type, Supplier<CompletableFuture<T>> submit) {
    if (listeners.isEmpty()) {
      return submit.get();
    }
    long startNanos = ticker.nanos();
    // A second future keeps the caller's callbacks out of the measured time.
    CompletableFuture<T> reported = new CompletableFuture<>();
    CompletableFuture<T> unused =
        submit
            .get()
            .whenComplete((reply, failure) -> {
              try {
                report(
                    type,
                    startNanos,
                    Optional.ofNullable(failure).map(e -> WeirException.of(e).code()));
              } finally {
                if (failure == null) {
                  reported.complete(reply);
                } else {
                  reported.completeExceptionally(failure);
                }
              }
            });
    return reported;
  }

  private void report(Class<?> type, long startNanos, Optional<ErrorCode> error) {
    Duration elapsed = Duration.ofNanos(ticker.nanos() - startNanos);
    for (RequestListener listener : listeners) {
      try {
        listener.onCompletion(OPERATIONS.get(type), elapsed, error);
      } catch (RuntimeException e) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    }
  }
}
