package dev.weir.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.TraceContext;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Trace entries that the reference client never sends. None of them fails the request. */
class TraceExtensionTest {

  private static final String ZERO = "0000000000000000";
  private static final String ONE = "0000000000000001";

  private final Query.Ask plain = (Query.Ask) decode("");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ONE + ONE + ONE,
        ONE + ONE + ONE + "fe",
        ZERO + ZERO + ONE + "01",
        ONE + ONE + ZERO + "01"
      })
  void shortZeroOrUnsampledEntry_isIgnored(String value) {
    assertThat(decode(entry(value))).isEqualTo(plain);
  }

  @Test
  void laterFlagsAndFields_areSkipped() {
    assertThat(decode(entry(ZERO + ONE + ONE + "ff" + "abcd")))
        .isEqualTo(new Query.Traced(plain, new TraceContext(0, 1, 1)));
  }

  private static String entry(String value) {
    return "07%04x%s".formatted(value.length() / 2, value);
  }

  /** Decodes the golden History request with this extension block. */
  private static Query decode(String block) {
    String golden = GoldenFrames.hex("history-newest");
    int body = 2 * Codec.REQUEST_HEADER_BYTES;
    String frame =
        golden.substring(2 * Codec.LENGTH_BYTES, body - 4)
            + "%04x%s".formatted(block.length() / 2, block)
            + golden.substring(body);
    return Codec.decodeRequest(ByteBuffer.wrap(HexFormat.of().parseHex(frame))).query();
  }
}
