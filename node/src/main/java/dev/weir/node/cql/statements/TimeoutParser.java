package dev.weir.node.cql.statements;

import com.datastax.oss.protocol.internal.ProtocolConstants.BatchType;
import com.datastax.oss.protocol.internal.ProtocolConstants.DataType;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.ProtocolConstants.WriteType;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MalformedFrameException;
import dev.weir.node.cql.protocol.RequestStatements;
import dev.weir.node.cql.protocol.TimeoutTerms;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the {@link TimeoutTerms} of a request. Only overdue requests need them, so the others pay
 * nothing.
 */
public final class TimeoutParser {
  /** The protocol library has no constant for this write type. */
  private static final String CAS = "CAS";

  private static final int MAX_TOKENS = 1 << 18;

  /** A duration or a marker follows the clause's TIMEOUT. An operator follows a column's name. */
  private static final Pattern DURATION = Pattern.compile("[?:]|[0-9p].*");

  private static final Pattern INTEGER = Pattern.compile("-|[0-9]+");
  private static final Set<String> SIGNS = Set.of("+", "-");

  private final PreparedStatements prepared;
  private boolean hasClause;

  /** Also true for an unknown statement, because a CAS timeout promises the least. */
  private boolean conditional;

  private boolean counter;
  private boolean batch;

  private TimeoutParser(PreparedStatements prepared) {
    this.prepared = prepared;
  }

  public static TimeoutTerms termsOf(Frame request, PreparedStatements prepared) {
    if (!request.hasStatements()) {
      return TimeoutTerms.PLAIN;
    }
    try {
      return new TimeoutParser(prepared).parse(new RequestStatements(request));
    } catch (MalformedFrameException _) {
      return TimeoutTerms.PLAIN;
    }
  }

  private TimeoutTerms parse(RequestStatements request) {
    batch = request.frame().opcode() == Opcode.BATCH;
    counter = batch && request.batchType() == BatchType.COUNTER;
    for (RequestStatements.Part part : request.parts()) {
      Optional<PreparedStatements.Entry> entry = part.id().flatMap(prepared::find);
      counter |=
          entry.stream()
              .flatMap(known -> known.variables().stream())
              .anyMatch(variable -> variable.type.id == DataType.COUNTER);
      read(entry.map(known -> known.statement().text()).orElse(part.text()));
    }
    return new TimeoutTerms(hasClause, writeType());
  }

  private String writeType() {
    if (conditional) {
      return CAS;
    }
    if (counter) {
      return WriteType.COUNTER;
    }
    // For a logged batch, BATCH would promise its completion, and BATCH_LOG a safe retry.
    return batch ? WriteType.UNLOGGED_BATCH : WriteType.SIMPLE;
  }

  private void read(String text) {
    List<String> tokens = CqlTokenizer.tokens(text, MAX_TOKENS);
    conditional |= tokens.isEmpty() || tokens.size() == MAX_TOKENS || tokens.contains("if");
    if (tokens.size() > 1 && tokens.getFirst().equals("begin")) {
      batch = true;
      counter |= tokens.get(1).equals("counter");
    }
    for (int i = 1; i + 1 < tokens.size(); i++) {
      hasClause |=
          tokens.get(i).equals("timeout")
              && (tokens.get(i - 1).equals("using") || tokens.get(i - 1).equals("and"))
              && DURATION.matcher(tokens.get(i + 1)).matches();
      counter |= addsInteger(tokens, i);
    }
  }

  /** Finds the sign of {@code n = n + 1} or {@code n += 1}, which only a counter accepts. */
  private static boolean addsInteger(List<String> tokens, int i) {
    if (i < 3 || !SIGNS.contains(tokens.get(i))) {
      return false;
    }
    boolean shorthand = tokens.get(i + 1).equals("=") && i + 2 < tokens.size();
    boolean onItself = tokens.get(i - 2).equals("=") && tokens.get(i - 1).equals(tokens.get(i - 3));
    return (shorthand || onItself)
        && INTEGER.matcher(tokens.get(shorthand ? i + 2 : i + 1)).matches();
  }
}
