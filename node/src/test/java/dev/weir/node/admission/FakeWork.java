package dev.weir.node.admission;

import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/** A small read, as admission control sees it. */
record FakeWork(
    Port port,
    long key,
    String caller,
    LongUnaryOperator left,
    boolean isDryRun,
    int roundTrips,
    boolean isForwarded,
    LongSupplier wasted)
    implements Work<Object> {
  @Override
  public Name name() {
    return new Name("chat.messages", "(" + key + ")");
  }

  @Override
  public boolean isWrite() {
    return false;
  }

  @Override
  public boolean isRepeatable() {
    return true;
  }

  @Override
  public Priority priority() {
    return Priority.HOME;
  }

  @Override
  public String callerName() {
    return caller;
  }

  @Override
  public long bytes() {
    return 100;
  }

  @Override
  public long bytesOf(Object answer) {
    return 100;
  }

  @Override
  public long leftNanos(long nowNanos) {
    return left.applyAsLong(nowNanos);
  }

  @Override
  public boolean isMeasured(int region) {
    return true;
  }

  @Override
  public long wastedNanos(long startedNanos) {
    return wasted.getAsLong();
  }

  @Override
  public void onQueued() {}
}
