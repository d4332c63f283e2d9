package dev.weir.node.foundation.requests;

import dev.weir.messages.Call;
import dev.weir.messages.Caller;

/**
 * A caller whose request may queue in admission control. It is notified when the request starts, so
 * that queueing time does not count as database latency. Methods must be fast and thread-safe.
 */
public interface QueuedCaller extends Caller {

  /** The client's identity for fair queueing. */
  Object client();

  /** When the last waiter gives up; no later than {@code deadlineNanos}. */
  default long expiresAtNanos(long deadlineNanos) {
    return deadlineNanos;
  }

  /** The request or coalesced query (flight) that this caller stands for. */
  default Caller origin() {
    return this;
  }

  /**
   * Whether a peer forwarded the request and will retry it on failure. On a flight's call, the
   * {@code forwarded} flag only means "serve on this node".
   */
  default boolean isForwarded(Call call) {
    return call.forwarded();
  }

  void onQueued();

  void onStarted(long nowNanos);

  /** {@link #client} for any kind of caller. */
  static Object clientOf(Caller caller) {
    return caller instanceof QueuedCaller queued ? queued.client() : caller;
  }

  /** When the last waiter of any kind of call gives up. */
  static long expiresAtNanos(Call call) {
    long deadlineNanos = call.deadline().atNanos();
    return call.caller() instanceof QueuedCaller queued
        ? queued.expiresAtNanos(deadlineNanos)
        : deadlineNanos;
  }

  /** {@link #isForwarded} for any kind of caller. */
  static boolean wasForwarded(Call call) {
    return call.caller() instanceof QueuedCaller queued
        ? queued.isForwarded(call)
        : call.forwarded();
  }

  static void onQueued(Caller caller) {
    if (caller instanceof QueuedCaller queued) {
      queued.onQueued();
    }
  }

  static void onStarted(Caller caller, long nowNanos) {
    if (caller instanceof QueuedCaller queued) {
      queued.onStarted(nowNanos);
    }
  }
}
