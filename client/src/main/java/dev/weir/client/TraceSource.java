package dev.weir.client;

import dev.weir.messages.Call;
import dev.weir.messages.Caller;
import dev.weir.messages.TraceContext;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The application's supplier of trace contexts; see {@link ClientConfig#withTrace}.
 *
 * <p>It is an {@link Executor} only so that it can be stored in {@link ClientConfig#callbacks},
 * where it wraps the real executor. Another component of that record would break programs that use
 * record patterns on it.
 *
 * @param callbacks the configured executor
 */
record TraceSource(Supplier<? extends @Nullable String> traceparent, Executor callbacks)
    implements Executor {

  /** Replaces the source and keeps the executor. */
  static Executor withSource(Executor configured, Supplier<? extends @Nullable String> source) {
    return new TraceSource(
        source, configured instanceof TraceSource old ? old.callbacks : configured);
  }

  /** Replaces the executor and keeps the source. */
  static Executor withCallbacks(Executor configured, Executor callbacks) {
    return configured instanceof TraceSource old
        ? withSource(callbacks, old.traceparent)
        : callbacks;
  }

  /**
   * Adds the current thread's trace context, unless the call has one or has already passed through
   * here.
   */
  static Call attach(ClientConfig config, Call call) {
    Caller caller = call.caller();
    return config.callbacks() instanceof TraceSource source
            && !(caller instanceof TracedCaller)
            && caller.trace().isEmpty()
        ? call.with(new TracedCaller(caller, source.current()))
        : call;
  }

  @Override
  public void execute(Runnable callback) {
    callbacks.execute(callback);
  }

  /** A broken tracing library must not fail the request. */
  private Optional<TraceContext> current() {
    try {
      String header = traceparent.get();
      return header == null ? Optional.empty() : TraceContext.parse(header);
    } catch (Exception | LinkageError | AssertionError e) {
      return Optional.empty();
    }
  }

  /** Keeps the context for a call's later requests, which other threads may send. */
  private record TracedCaller(Caller caller, Optional<TraceContext> trace) implements Caller {

    @Override
    public boolean isGone() {
      return caller.isGone();
    }

    @Override
    public Executor thread() {
      return caller.thread();
    }
  }
}
