package dev.weir.client.protocol;

import dev.weir.client.ids.EighthGrant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Answer;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.Receipt;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.List;

/** The body of any frame from a node to a client. */
public sealed interface Reply {

  /**
   * The response to HELLO.
   *
   * @param version the negotiated protocol version
   * @param maxInFlight the limit of unanswered requests on this connection, at least 1
   */
  record Welcome(int version, NodeId node, Region region, int maxInFlight) implements Reply {

    public Welcome {
      if (maxInFlight < 1) {
        throw WeirException.invalid(
            "%d requests in flight: allow 1 or more".formatted(maxInFlight));
      }
    }
  }

  /** The response to a ping. */
  record Pong() implements Reply {}

  /** A newly generated message id. */
  record Named(MessageId id) implements Reply {}

  /** The table of the channels' owners, sent with request id 0. */
  record Table(RangeTable table) implements Reply {}

  /**
   * A granted lease of a worker number, with which the client generates message ids itself.
   *
   * @param left the remaining time on the client's clock, in whole milliseconds
   */
  record Leased(WorkerLease lease, Duration left) implements Reply {}

  /**
   * A granted lease of an eighth of a worker number's ids, in answer to {@link Query.LeaseEighth}.
   */
  record LeasedEighth(EighthGrant grant) implements Reply {}

  /** A successful answer, with the receipt from the frame's header. */
  record Answered(Answer answer, Receipt receipt) implements Reply {

    /** Creates an answer without a receipt. */
    public Answered(Answer answer) {
      this(answer, Receipt.NONE);
    }
  }

  /**
   * Repeats the previous frame's answer for more requests, without sending it again. The frame
   * carries the previous frame's request id.
   *
   * @param ids the additional request ids, at most {@value #MAX_IDS}
   */
  record Ditto(List<Long> ids) implements Reply {

    /** The maximum number of ids per frame. */
    public static final int MAX_IDS = 1_000;

    public Ditto {
      ids = List.copyOf(ids);
    }
  }

  /**
   * An error response.
   *
   * @param code unknown codes of newer nodes decode as {@link ErrorCode#INTERNAL}
   * @param message human-readable. Truncated to {@value #MAX_MESSAGE} characters, with unpaired
   *     surrogates replaced by question marks, so that encoding never fails
   * @param retryAfter rounded up to whole milliseconds; zero if the node gives no hint
   */
  record Refused(ErrorCode code, String message, Duration retryAfter) implements Reply {

    /** The maximum message length, in characters. */
    public static final int MAX_MESSAGE = 1_024;

    public Refused {
      message = Utf8.lenient(message, MAX_MESSAGE);
      long millis = Math.max(0, retryAfter.plusNanos(999_999).toMillis());
      retryAfter = Duration.ofMillis(Math.min(millis, 0xFFFF_FFFFL));
    }
  }
}
