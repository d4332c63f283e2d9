package dev.weir.chaos.sim.cql;

import dev.weir.node.proxy.protocol.FallbackMark;
import dev.weir.node.proxy.protocol.Frame;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A driver's statement, and what the driver has learnt about it. */
final class Request {
  /** How a request has ended. */
  enum Outcome {
    PENDING,
    SUCCEEDED,
    /** The error says that the statement has not run. */
    NOT_RUN,
    /** The error leaves open whether the statement has run. */
    UNKNOWN,
    /** The endpoint has closed the connection without an answer. */
    CLOSED,
    /** The connection was reset, or the driver has left. */
    DISCONNECTED
  }

  final long number;
  final ScriptedDriver driver;
  final Operation operation;
  final ScriptedDatabase.Row row;
  final long sentNanos;

  /** The highest number among the row's writes that were acknowledged before this request. */
  final long acknowledged;

  Outcome outcome = Outcome.PENDING;
  Optional<Frame> answer = Optional.empty();
  Duration latency = Duration.ZERO;

  /** Whether all database nodes of its endpoint's region were down when the connection closed. */
  boolean closedInOutage;

  Request(
      long number,
      ScriptedDriver driver,
      Operation operation,
      ScriptedDatabase.Row row,
      long sentNanos,
      long acknowledged) {
    this.number = number;
    this.driver = driver;
    this.operation = operation;
    this.row = row;
    this.sentNanos = sentNanos;
    this.acknowledged = acknowledged;
  }

  boolean succeeded() {
    return outcome == Outcome.SUCCEEDED;
  }

  boolean isMarked() {
    return answer.filter(FallbackMark::isOn).isPresent();
  }

  int errorCode() {
    return answer.map(Frame::errorCode).orElse(Frame.NONE);
  }

  /** The endpoint hides an unknown outcome from a driver that might repeat the increment. */
  boolean mayBeWithheld() {
    return operation == Operation.INCREMENT && driver.kind.mayRepeatAnything();
  }

  boolean awaitsAnswer() {
    return outcome == Outcome.PENDING && !mayBeWithheld();
  }

  @Override
  public String toString() {
    return "%s %d of key %d by %s at %d ms: %s after %d ms %s"
        .formatted(
            operation,
            number,
            row.key(),
            driver,
            TimeUnit.NANOSECONDS.toMillis(sentNanos),
            outcome,
            latency.toMillis(),
            answer.map(Frame::errorText).orElse(""))
        .strip();
  }
}
