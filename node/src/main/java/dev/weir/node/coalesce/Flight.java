package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.Tokens;
import dev.weir.node.budget.QueuedCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One running query and its waiters. The query starts after the flight is created, and thus after
 * all its claims.
 *
 * <p>Later stages see the flight as their caller, which is gone once no waiter is left. The caller
 * methods are thread-safe; everything else is guarded by the stripe's lock.
 */
final class Flight<A extends Answer> implements QueuedCaller {

  final Request<A> request;
  final ReadLevel level;

  /** The answer is at least as new as these tokens. They travel with the query. */
  final Tokens claims;

  /** Whether this node serves it, regardless of the range table. */
  final boolean here;

  /** Whether its claims include a remote region's tokens. */
  final boolean abroad;

  /** Whether a remote region sent the read that leads it. */
  final boolean regional;

  final long bornNanos;

  /**
   * Its order among the channel's flights and batches. A batch passes its number on to its flight.
   */
  long turn;

  private List<Waiter<A>> waiters = new ArrayList<>(1);
  private int boarded;
  private boolean sealed;
  private boolean ended;
  private volatile boolean gone;

  /** The first waiter's client. */
  private volatile Object client = this;

  /** Whether all waiters so far were forwarded by peers. */
  private volatile boolean forwarded = true;

  /** The latest deadline of all waiters so far. */
  private volatile long leavesAtNanos;

  /** Whether the query is queued in admission control. */
  private volatile boolean waits;

  private volatile long begunNanos;

  /** An older flight of the same request, whose waiters this one may serve by finishing first. */
  private @Nullable Flight<A> elder;

  private @Nullable Flight<A> younger;

  Flight(Request<A> request, ReadLevel level, Tokens claims, Moment born) {
    this.request = request;
    this.level = level;
    this.claims = claims;
    this.here = born.here();
    this.abroad = born.abroad();
    this.regional = born.regional();
    this.bornNanos = born.nanos();
    this.begunNanos = bornNanos;
    this.leavesAtNanos = bornNanos;
  }

  Moment again(long nowNanos) {
    return new Moment(nowNanos, here, true, abroad, regional);
  }

  /** Links this flight in front of a running flight of the same request. */
  void follow(Flight<A> slower) {
    elder = slower;
    slower.younger = this;
    client = slower.client;
    forwarded = slower.forwarded;
    staysUntil(slower.leavesAtNanos);
  }

  @Nullable Flight<A> elder() {
    return elder;
  }

  @Nullable Flight<A> younger() {
    return younger;
  }

  private void staysUntil(long deadlineNanos) {
    if (deadlineNanos - leavesAtNanos > 0) {
      leavesAtNanos = deadlineNanos;
    }
  }

  void board(Waiter<A> waiter) {
    if (boarded == 0) {
      client = QueuedCaller.clientOf(waiter.caller);
    }
    staysUntil(waiter.deadlineNanos);
    if (!waiter.forwarded) {
      forwarded = false;
    }
    waiters.add(waiter);
    boarded++;
  }

  void board(List<Waiter<A>> gathered) {
    gathered.forEach(this::board);
  }

  /** Takes over the waiters of a failed flight. */
  void takeAlong(List<Waiter<A>> stranded) {
    stranded.forEach(waiter -> staysUntil(waiter.deadlineNanos));
    waiters.addAll(stranded);
  }

  /** How many reads have joined in total, excluding adopted ones. */
  int boarded() {
    return boarded;
  }

  /** Whether it has waiters and no older flight of the same request is running. */
  boolean mayHaveSecond() {
    return !waiters.isEmpty() && elder == null;
  }

  /** Whether neither this flight nor an older one has waiters. */
  boolean isOfNoUse() {
    if (!waiters.isEmpty()) {
      return false;
    }
    for (Flight<A> slower = elder; slower != null; slower = slower.elder) {
      if (!slower.waiters.isEmpty()) {
        return false;
      }
    }
    return true;
  }

  boolean isEnded() {
    return ended;
  }

  boolean isSealed() {
    return sealed;
  }

  /** Seals the flight, and returns whether it was open. */
  boolean seal() {
    boolean was = !sealed && !ended;
    sealed = true;
    return was;
  }

  /** Whether this flight's answer is valid for the waiters of {@code other}. */
  boolean replaces(Flight<?> other) {
    return claims.covers(new Tokens(other.claims.listed(), false))
        && level.compareTo(other.level) >= 0;
  }

  /** Unlinks the flight and returns its waiters. */
  List<Waiter<A>> end() {
    ended = true;
    if (younger != null) {
      younger.elder = elder;
    }
    if (elder != null) {
      elder.younger = younger;
    }
    List<Waiter<A>> all = waiters;
    waiters = new ArrayList<>(0);
    return all;
  }

  void takeOver(long nowNanos, List<Waiter<?>> over) {
    waiters.removeIf(waiter -> waiter.isOver(nowNanos) && over.add(waiter));
  }

  /** Signals to later stages that no waiter is left. */
  void abandon() {
    gone = true;
  }

  @Override
  public boolean isGone() {
    return gone;
  }

  /** Whether the query has run longer than {@code limit}, excluding queueing time. */
  boolean isSlow(long nowNanos, Duration limit) {
    return !waits && nowNanos - begunNanos > limit.toNanos();
  }

  @Override
  public Object client() {
    return client;
  }

  @Override
  public long leavesAtNanos(long deadlineNanos) {
    return leavesAtNanos;
  }

  @Override
  public boolean isForwarded(Call call) {
    return forwarded;
  }

  @Override
  public void waits() {
    waits = true;
  }

  @Override
  public void begins(long nowNanos) {
    begunNanos = nowNanos;
    waits = false;
  }
}
