package dev.weir.client.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread at a time run a turn, which is one iteration of the client's event loop. The I/O
 * thread competes with application threads that write their own requests. Not reentrant; one thread
 * may wait for it.
 *
 * <p>An application's thread may hold it with a nearly full stack, where any method call can
 * overflow. So the holder releases it by setting {@link #holder} to null, which needs no call.
 */
final class TurnLock {

  private static final AtomicReferenceFieldUpdater<TurnLock, Thread> HOLDER =
      AtomicReferenceFieldUpdater.newUpdater(TurnLock.class, Thread.class, "holder");

  /** The longest delay if a holder fails to unpark the waiting thread. */
  private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  volatile @Nullable Thread holder;

  @SuppressWarnings("NullAway") // The updater accepts null as the expected value.
  boolean tryAcquire() {
    return HOLDER.compareAndSet(this, null, Thread.currentThread());
  }

  /** Blocks. A holder ends the wait early by unparking this thread after its release. */
  void acquire() {
    while (!tryAcquire()) {
      LockSupport.parkNanos(this, RECHECK_NANOS);
    }
  }

  boolean isHeldByCurrentThread() {
    return Thread.currentThread().equals(holder);
  }
}
