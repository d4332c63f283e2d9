package dev.weir.node.foundation.requests;

import dev.weir.node.foundation.text.ControlCharacters;
import dev.weir.topology.ChannelId;
import java.util.Optional;

/**
 * A request that was slow or failed. Each text is one line of bounded length.
 *
 * @param atMillis when it ended, in Unix milliseconds
 * @param operation as in the metrics, such as {@code history}
 * @param statement see {@link AnsweredRequest#statement}
 * @param caller see {@link CallerIdentity#label}
 * @param micros the time that it took on this node
 * @param outcome {@code ok} or the error code in lower case
 * @param error the error's message; empty on success
 * @param traceId empty unless the request was sampled
 * @param explanation where the time went; see {@link RequestTimes#describe}
 */
public record SlowRequest(
    long atMillis,
    String operation,
    Optional<ChannelId> channel,
    Optional<String> statement,
    Optional<String> statementId,
    String caller,
    long micros,
    String outcome,
    String error,
    String traceId,
    String explanation) {

  /** The maximum length of the explanation. */
  public static final int MAX_TEXT = 400;

  /** The maximum length of each other text. */
  public static final int MAX_FIELD = CallerIdentity.MAX_LABEL;

  public SlowRequest {
    operation = ControlCharacters.escape(operation, MAX_FIELD);
    statement = statement.map(text -> ControlCharacters.escape(text, MAX_FIELD));
    statementId = statementId.map(id -> ControlCharacters.escape(id, MAX_FIELD));
    caller = ControlCharacters.escape(caller, MAX_FIELD);
    outcome = ControlCharacters.escape(outcome, MAX_FIELD);
    error = ControlCharacters.escape(error, MAX_FIELD);
    traceId = ControlCharacters.escape(traceId, MAX_FIELD);
    explanation = ControlCharacters.escape(explanation, MAX_TEXT);
  }
}
