package dev.weir.node.cql;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import dev.weir.node.cql.discovery.DriverKind;
import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.TimeoutTerms;
import dev.weir.node.cql.statements.TimeoutParser;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells one connection's driver that a request may have run. The form depends on the driver,
 * because its default retry policy must not repeat a write that is not idempotent. The Python
 * driver, for example, repeats a counter update after SERVER_ERROR, and passes a write timeout on.
 *
 * <p>Some drivers understand only a lost connection. Their write gets no answer, and the connection
 * serves on until a close harms no other request. Runs on the connection's event loop.
 */
final class UnknownOutcomes {
  private static final Logger log = LoggerFactory.getLogger(UnknownOutcomes.class);

  /**
   * A connection that is never idle for this long takes no more writes, and closes after its last
   * one.
   */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

  private final EndpointContext context;
  private final DriverSession session;

  /** When the first write was left without an answer. */
  private OptionalLong unansweredNanos = OptionalLong.empty();

  UnknownOutcomes(EndpointContext context, DriverSession session) {
    this.context = context;
    this.session = session;
  }

  /** Returns an answer as the driver gets it; empty if the connection's end takes its place. */
  Optional<Frame> forDriver(DriverRequest request, Frame answer) {
    DriverKind driver = session.driver();
    boolean timedOut =
        answer.errorCode() == ErrorCode.WRITE_TIMEOUT && ErrorFrames.isFromWeir(answer);
    if (!ErrorFrames.isOutcomeUnknown(answer) && !(timedOut && driver == DriverKind.SCYLLA_GO)) {
      return Optional.of(answer);
    }
    return switch (driver) {
      case PEER, JAVA_OR_RUST, NODE_JS -> Optional.of(answer);
      case CPP -> Optional.of(asTimeout(request, answer));
      case PYTHON, CSHARP_OR_GO ->
          Optional.of(isIdempotent(request) ? answer : asTimeout(request, answer));
      // An application can rename ScyllaDB's Go driver.
      case SCYLLA_GO, OTHER -> isIdempotent(request) ? Optional.of(answer) : withhold(answer);
    };
  }

  private boolean isIdempotent(DriverRequest request) {
    return context
        .pools()
        .partitions()
        .isIdempotent(request.frame(), request.kind(), request.keyspace());
  }

  private Frame asTimeout(DriverRequest request, Frame error) {
    TimeoutTerms terms = TimeoutParser.termsOf(request.frame(), context.prepared());
    return ErrorFrames.timeout(request.frame(), request.kind(), terms, error.errorText());
  }

  private Optional<Frame> withhold(Frame error) {
    if (unansweredNanos.isEmpty()) {
      unansweredNanos = OptionalLong.of(context.ticker().nanos());
      log.info(
          "closing a CQL connection of {} for a lost write: {}",
          session.identity().host(),
          error.errorText());
    }
    return Optional.empty();
  }

  boolean refusesWrites() {
    return unansweredNanos.isPresent()
        && context.ticker().nanos() - unansweredNanos.getAsLong() > CLOSE_WAIT.toNanos();
  }

  boolean shouldClose(RequestQueue requests) {
    return unansweredNanos.isPresent()
        && (requests.size() == 0 || (refusesWrites() && !requests.isWriting()));
  }
}
