package dev.weir.node.foundation.requests;

import dev.weir.messages.TraceContext;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each completed request, of CQL or of Weir's own protocol, to the listeners and the tracer.
 * Thread-safe.
 */
public final class RequestObservers {

  private static final Logger log = LoggerFactory.getLogger(RequestObservers.class);

  private final Predicate<AnsweredRequest> ignored;
  private final AtomicBoolean failureLogged = new AtomicBoolean();

  /** An array, because iterating over it allocates nothing. */
  private volatile AnswerListener[] listeners = {};

  private volatile Function<TraceContext, RequestSpan> tracer = RequestSpan.Unrecorded::new;

  /** Tells listeners of every request. */
  public RequestObservers() {
    this(_ -> false);
  }

  /** Tells listeners of every request that is not {@code ignored}. */
  public RequestObservers(Predicate<AnsweredRequest> ignored) {
    this.ignored = ignored;
  }

  /** Tells the listener of each request that ends from now on. */
  public synchronized void add(AnswerListener listener) {
    AnswerListener[] more = Arrays.copyOf(listeners, listeners.length + 1);
    more[more.length - 1] = listener;
    listeners = more;
  }

  /** Records spans from now on. {@code tracer} starts a request's span below the given parent. */
  public void traceWith(Function<TraceContext, RequestSpan> tracer) {
    this.tracer = tracer;
  }

  /** Starts this node's span of a sampled request. */
  public RequestSpan startSpan(TraceContext parent) {
    return tracer.apply(parent);
  }

  /** Calls the listeners and ends the span. A failure of theirs does not affect the response. */
  public void answered(AnsweredRequest answered) {
    if (!ignored.test(answered)) {
      for (AnswerListener listener : listeners) {
        tell(listener, answered);
      }
    }
    RequestSpan span = answered.progress().span();
    if (span != null) {
      tell(span::endRequest, answered);
    }
  }

  private void tell(AnswerListener listener, AnsweredRequest answered) {
    try {
      listener.answered(answered);
    } catch (RuntimeException e) {
      if (failureLogged.compareAndSet(false, true)) {
        log.error("a listener of requests failed; further failures are not logged", e);
      }
    }
  }
}
