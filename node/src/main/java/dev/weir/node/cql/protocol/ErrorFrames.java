package dev.weir.node.cql.protocol;

import com.datastax.oss.protocol.internal.ProtocolConstants.ConsistencyLevel;
import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.ProtocolConstants.WriteType;
import com.datastax.oss.protocol.internal.response.error.ReadTimeout;
import com.datastax.oss.protocol.internal.response.error.Unprepared;
import com.datastax.oss.protocol.internal.response.error.WriteTimeout;
import java.nio.ByteBuffer;

/** The errors that the endpoint itself sends. The code decides what a driver does next. */
public final class ErrorFrames {
  private static final String PREFIX = "Weir: ";
  private static final int MAX_TEXT = 1_000;

  private ErrorFrames() {}

  /** Drivers parse this text to pick their next version. */
  public static Frame unsupportedVersion(int version) {
    return error(
        Frame.GREATEST_VERSION,
        ErrorCode.PROTOCOL_ERROR,
        "Invalid or unsupported protocol version (%d); the lowest supported version is %d and the greatest is %d"
            .formatted(version, Frame.LOWEST_VERSION, Frame.GREATEST_VERSION));
  }

  public static Frame malformed(Frame request, String reason) {
    return error(request.version(), ErrorCode.PROTOCOL_ERROR, PREFIX + reason);
  }

  /** The request would fail on any node. */
  public static Frame invalid(Frame request, String reason) {
    return error(request.version(), ErrorCode.INVALID, PREFIX + reason);
  }

  public static Frame unauthenticated(Frame request, String reason) {
    return error(request.version(), ErrorCode.AUTH_ERROR, PREFIX + reason);
  }

  /**
   * The request had no effect. Most drivers try their next node, even if the request is not
   * idempotent.
   */
  public static Frame notRun(Frame request, String reason) {
    return error(request.version(), ErrorCode.IS_BOOTSTRAPPING, PREFIX + reason);
  }

  /** The request may have had an effect. Drivers treat this like a lost connection. */
  public static Frame outcomeUnknown(Frame request, String reason) {
    return error(request.version(), ErrorCode.SERVER_ERROR, PREFIX + reason);
  }

  /** Makes the driver prepare the statement and execute it again. */
  public static Frame unprepared(Frame request, ByteBuffer id) {
    return MessageCodec.encode(
        request.version(),
        new Unprepared(
            PREFIX + "the statement is not prepared on this node", BodyReader.bytesOf(id)));
  }

  /**
   * A timeout without any replica's reply, which default retry policies pass to the application.
   */
  public static Frame timeout(Frame request, RequestKind kind) {
    String text = PREFIX + "the database did not answer within cql.request-timeout";
    int level = consistencyOf(request);
    return MessageCodec.encode(
        request.version(),
        kind.isRepeatable()
            ? new ReadTimeout(text, level, 0, 1, false)
            : new WriteTimeout(text, level, 0, 1, WriteType.SIMPLE));
  }

  private static int consistencyOf(Frame request) {
    boolean statement = request.opcode() == Opcode.QUERY || request.opcode() == Opcode.EXECUTE;
    return statement ? new StatementFrame(request).consistency() : ConsistencyLevel.ONE;
  }

  private static Frame error(int version, int code, String text) {
    String shortened = text.substring(0, Math.min(text.length(), MAX_TEXT));
    return MessageCodec.encode(
        version, new com.datastax.oss.protocol.internal.response.Error(code, shortened));
  }
}
