package dev.weir.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SliceTest {

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE})
  void token_restoresEachKind(long value) {
    var id = new MessageId(value);
    assertThat(
            List.of(
                Slice.newest(),
                Slice.before(id),
                Slice.after(id),
                Slice.since(id),
                Slice.around(id)))
        .allMatch(slice -> Slice.parse(slice.token()).equals(slice));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "7",
        "after",
        "after.",
        "after.7.",
        "before.7.AQ",
        "up.7",
        "after.9999999999999999999"
      })
  void otherText_isRefused(String text) {
    assertThatThrownBy(() -> Slice.parse(text)).hasMessageContaining("is not a cursor");
  }
}
