package dev.weir.node.foundation.requests;

import dev.weir.messages.Request;
import dev.weir.messages.WeirException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A request at its end. Only the default methods allocate, and no method reads a clock. */
public interface AnsweredRequest {

  /** The outcome of a request that succeeded. */
  String OK = "ok";

  /** The place between two words of a class name. */
  Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z])(?=[A-Z])");

  Request<?> request();

  CallerIdentity caller();

  /** The time from reading the request to its end. */
  long nanos();

  /** The ticker's time at the request's end. */
  long endNanos();

  /** Null on success. */
  @Nullable WeirException failure();

  /**
   * Whether the sender told this node to serve the request itself. Peers do so, and clients that
   * ask a standby.
   */
  boolean forwarded();

  /** Whether a node of a remote region sent the request. */
  boolean regional();

  /** Whether a peer or a node of a remote region sent the request, and so has counted it. */
  boolean fromNode();

  /** Whether this node sent the request, or its flight, to the owner or the standby. */
  boolean sentOn();

  /** Where the request has been. */
  RequestProgress progress();

  /** The request's type as the metrics name it, such as {@code append_all}. */
  default String operation() {
    String type = request().getClass().getSimpleName();
    return WORD_BOUNDARY.matcher(type).replaceAll("_").toLowerCase(Locale.ROOT);
  }

  /** {@link #OK} or the error code in lower case. */
  default String outcome() {
    WeirException failure = failure();
    return failure == null ? OK : failure.code().name().toLowerCase(Locale.ROOT);
  }
}
