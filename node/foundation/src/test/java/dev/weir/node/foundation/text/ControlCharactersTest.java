package dev.weir.node.foundation.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class ControlCharactersTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  @Test
  void anyText_becomesOneSafeLine_andJsonKeepsItsValue() {
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      StringBuilder built = new StringBuilder();
      random.ints(20, 0, round % 2 == 0 ? 0xa1 : 0x2070).forEach(built::appendCodePoint);
      String text = built.toString();
      String line = ControlCharacters.escape(text);
      String json = ControlCharacters.escapeJson(JSON.writeValueAsString(text));
      assertThat(line + json).doesNotContainPattern(HostileText.CONTROL).doesNotContain("\n");
      assertThat(ControlCharacters.escape(line)).isEqualTo(line);
      assertThat(JSON.readValue(json, String.class)).isEqualTo(text);
    }
  }

  @Test
  void ordinaryText_staysAsItIs() {
    String text = "Käse שלום 👩\u200d💻 C:\\new";
    assertThat(ControlCharacters.escape(text)).isEqualTo(text);
  }
}
