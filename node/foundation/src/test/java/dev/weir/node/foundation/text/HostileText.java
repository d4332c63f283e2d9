package dev.weir.node.foundation.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;

/** Text that tries to forge a line and to command a terminal. */
public final class HostileText {
  public static final String TEXT =
      "x\nFORGED\rFORGED\u001b[31m\u009b2J\u0085\u007f\u202e\u2028\u061cx";

  /** Every control character but the line feed. */
  static final Pattern CONTROL =
      Pattern.compile(
          "[\\p{Cc}\\p{Zl}\\p{Zp}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069&&[^\\n]]");

  private HostileText() {}

  /** The output shows the text, and the text has had no effect. */
  public static void assertDefused(String output) {
    assertThat(output.replaceAll("(?m)^ *\t+", ""))
        .contains("FORGED")
        .doesNotContainPattern(CONTROL)
        .doesNotContainPattern("(?m)^\\s*FORGED");
  }
}
