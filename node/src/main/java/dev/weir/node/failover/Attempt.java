package dev.weir.node.failover;

import dev.weir.messages.Call;
import dev.weir.messages.Caller;
import dev.weir.messages.WeirException;
import dev.weir.node.budget.QueuedCaller;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to serve a request in one region. Guarded by the lock of its {@link Journey}, except
 * for the volatile fields, which admission control uses.
 */
final class Attempt implements QueuedCaller {

  final Guarded target;
  private final Caller caller;
  final Call call;

  /** When the attempt was sent, or when it left the admission queue. */
  volatile long beganNanos;

  /** Whether it is queued in admission control. */
  volatile boolean waits;

  /** Whether the request still has no outcome. */
  volatile boolean wanted = true;

  /** Whether it races a slow attempt instead of replacing a failed one. */
  final boolean hedge;

  /** Whether it went to the local region despite an open breaker, for lack of alternatives. */
  final boolean last;

  /** Whether the request waits for it before retrying. A success counts either way. */
  boolean awaited = true;

  /** Whether the breakers have recorded its outcome. */
  boolean settled;

  @Nullable WeirException failure;

  /** Whether the region has yet to respond. */
  boolean outstanding = true;

  Attempt(Guarded target, Call call, long beganNanos, boolean hedge, boolean last) {
    this.target = target;
    this.caller = call.caller();
    this.call = call.with(this);
    this.beganNanos = beganNanos;
    this.hedge = hedge;
    this.last = last;
  }

  /** Another region's success cancels only a queued attempt, so no write is left half done. */
  @Override
  public boolean isGone() {
    return caller.isGone() || waits && !wanted;
  }

  @Override
  public Executor thread() {
    return caller.thread();
  }

  @Override
  public Object client() {
    return QueuedCaller.clientOf(caller);
  }

  @Override
  public long leavesAtNanos(long deadlineNanos) {
    return caller instanceof QueuedCaller queued
        ? queued.leavesAtNanos(deadlineNanos)
        : deadlineNanos;
  }

  @Override
  public void waits() {
    waits = true;
    QueuedCaller.waits(caller);
  }

  @Override
  public void begins(long nowNanos) {
    beganNanos = nowNanos;
    waits = false;
    QueuedCaller.begins(caller, nowNanos);
  }

  /** Whether it has run for {@code limitNanos}, excluding queueing time. */
  boolean isLate(long nowNanos, long limitNanos) {
    return !waits && nowNanos - beganNanos >= limitNanos;
  }

  boolean isHome() {
    return target instanceof Home;
  }

  /** Reports the outcome to the breakers, at most once. */
  void settle(Nature nature, Verdict verdict, long nowNanos, String why) {
    if (!settled) {
      settled = true;
      target.settle(nature, verdict, nowNanos - beganNanos, why);
    }
  }

  boolean mayHaveKept() {
    return failure == null || !failure.code().isUndone();
  }

  /** The region and its error, for error messages. */
  String said() {
    return target.region() + ": " + (failure == null ? "no answer" : failure.getMessage());
  }
}
