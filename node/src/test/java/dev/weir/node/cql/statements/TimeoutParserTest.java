package dev.weir.node.cql.statements;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.ProtocolConstants.BatchType;
import com.datastax.oss.protocol.internal.ProtocolConstants.ConsistencyLevel;
import com.datastax.oss.protocol.internal.request.Batch;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.query.QueryOptions;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.TimeoutTerms;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutParserTest {
  private static TimeoutTerms termsOf(Message request) {
    return TimeoutParser.termsOf(
        MessageCodec.encode(4, request), new PreparedStatements(16 << 20, () -> {}));
  }

  private static String typeOfBatch(byte type, Object textOrId) {
    return termsOf(
            new Batch(
                type,
                List.of(textOrId),
                List.of(List.of()),
                ConsistencyLevel.ONE,
                ConsistencyLevel.SERIAL,
                QueryOptions.NO_DEFAULT_TIMESTAMP,
                null,
                QueryOptions.NO_NOW_IN_SECONDS))
        .writeType();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "UPDATE t SET v = 'if' WHERE k = 1 | false | SIMPLE",
        "UPDATE t SET l = l + [1], v = 1 + 2 WHERE k = 1 | false | SIMPLE",
        "INSERT INTO t (k) VALUES (1) IF NOT EXISTS | false | CAS",
        "UPDATE t SET n = n + 1 WHERE k = 1 | false | COUNTER",
        "UPDATE t SET n -= 2 WHERE k = 1 | false | COUNTER",
        "BEGIN BATCH DELETE FROM t WHERE k = 1 APPLY BATCH | false | UNLOGGED_BATCH",
        "BEGIN UNLOGGED BATCH DELETE FROM t WHERE k = 1 APPLY BATCH | false | UNLOGGED_BATCH",
        "BEGIN BATCH DELETE FROM t WHERE k = 1 IF EXISTS APPLY BATCH | false | CAS",
        "SELECT * FROM t BYPASS CACHE USING TIMEOUT 60s | true | SIMPLE",
        "UPDATE t USING TTL 5 AND TIMEOUT ? SET v = 1 WHERE k = 1 | true | SIMPLE",
        "SELECT timeout FROM t WHERE k = 1 AND timeout IN (1) AND v = 'using timeout 1s' | false |"
            + " SIMPLE"
      })
  void text_tellsTheClauseAndTheWriteType(String text, boolean clause, String writeType) {
    assertThat(termsOf(new Query(text))).isEqualTo(new TimeoutTerms(clause, writeType));
  }

  @Test
  void batch_promisesNeitherCompletionNorASafeRetry() {
    String delete = "DELETE FROM t WHERE k = 1";

    assertThat(typeOfBatch(BatchType.LOGGED, delete)).isEqualTo("UNLOGGED_BATCH");
    assertThat(typeOfBatch(BatchType.UNLOGGED, delete)).isEqualTo("UNLOGGED_BATCH");
    assertThat(typeOfBatch(BatchType.COUNTER, delete)).isEqualTo("COUNTER");
    assertThat(typeOfBatch(BatchType.LOGGED, delete + " IF EXISTS")).isEqualTo("CAS");
    assertThat(typeOfBatch(BatchType.LOGGED, new byte[16])).isEqualTo("CAS");
  }
}
