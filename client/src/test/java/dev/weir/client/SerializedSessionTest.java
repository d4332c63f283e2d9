package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.messages.WeirException;
import java.util.Base64;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The serialized session. A golden string pins the format, because sessions move between versions.
 */
class SerializedSessionTest {

  @Test
  void format_isStable() {
    assertThat(new SerializedSession(Tokens.NONE, 0)).hasToString("AgAAAAAAAAAAAA");
    Tokens some = new Tokens(Tokens.of(new Token(7, -1, 258)).listed(), true);
    assertThat(new SerializedSession(some, 258))
        .hasToString("AgEAAAAAAAABAgf__________wAAAAAAAAEC");
  }

  @Test
  void dateOfDroppedTokens_isAnExtraToken_thatOlderClientsRead() {
    Tokens some = new Tokens(Tokens.of(new Token(7, -1, 258)).listed(), true);
    String dated = new SerializedSession(some, 258, 257, 0).toString();
    assertThat(dated).isEqualTo("AgEAAAAAAAABAgf__________wAAAAAAAAECB3dlaXJtb3NnAAAAAAAAAQE");
    assertThat(SerializedSession.parse(dated)).isEqualTo(new SerializedSession(some, 258, 257, 0));
  }

  @Test
  void dateOfAnotherString_countsForNothing() {
    Tokens some = new Tokens(Tokens.of(new Token(7, -1, 258)).listed(), true);
    byte[] dated =
        Base64.getUrlDecoder().decode(new SerializedSession(some, 258, 257, 0).toString());
    dated[
        9]++; // An older client treated the pseudo token as real, and wrote it with another clock.
    String copied = Base64.getUrlEncoder().withoutPadding().encodeToString(dated);

    SerializedSession read = SerializedSession.parse(copied);

    assertThat(read.moreMicros()).isEqualTo(259);
    assertThat(read.tokens().listed()).hasSize(2);
  }

  @Test
  void dateOfReplacedTokens_isAnExtraTokenToo() {
    Tokens some = new Tokens(Tokens.of(new Token(7, -1, 258)).listed(), true);
    SerializedSession both = new SerializedSession(some, 258, 257, 300);
    assertThat(both)
        .hasToString(
            "AgEAAAAAAAABAgf__________wAAAAAAAAECB3dlaXJyZXFuAAAAAAAAASwHd2Vpcm1vc2cAAAAAAAABAQ");
    assertThat(SerializedSession.parse(both.toString())).isEqualTo(both);
  }

  @Test
  void string_roundTrips() {
    Tokens full =
        new Tokens(
            LongStream.range(0, Tokens.MAX)
                .mapToObj(i -> new Token((int) i % 8, Long.MIN_VALUE + i, Long.MAX_VALUE - i))
                .toList(),
            true);
    SerializedSession longest = new SerializedSession(full, Long.MAX_VALUE);
    assertThat(longest.toString()).hasSize(376).matches("[A-Za-z0-9_-]+");
    assertThat(SerializedSession.parse(longest.toString())).isEqualTo(longest);
    SerializedSession shortest = new SerializedSession(Tokens.NONE, 0);
    assertThat(SerializedSession.parse(shortest.toString())).isEqualTo(shortest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "AgAAAAAAAAAA",
        "AwAAAAAAAAAAAA",
        "AgIAAAAAAAAAAA",
        "AgD__________w",
        "AgAAAAAAAAAAAAA",
        "not a token",
        "AgEAAAAAAAABAgf__________wAAAAAAAAE",
        "AgEAAAAAAAABAgj__________wAAAAAAAAEC",
        "AgAAAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAABAAAAAAAAAAABAAAAAAAAAAI"
      })
  void anythingElse_isRefused(String text) {
    assertThatThrownBy(() -> SerializedSession.parse(text))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }

  @Test
  void refusal_saysWhatToDo_andRepeatsNoMoreThanItsBeginning() {
    assertThatThrownBy(() -> SerializedSession.parse("?".repeat(1_000)))
        .hasMessageContaining("not a session token")
        .hasMessageContaining("Session.token()")
        .satisfies(e -> assertThat(e.getMessage()).hasSizeLessThan(200));
    byte[] oneTooMany = new byte[10 + (Tokens.MAX + 1) * 17];
    oneTooMany[0] = 2;
    String text = Base64.getUrlEncoder().withoutPadding().encodeToString(oneTooMany);
    assertThatThrownBy(() -> SerializedSession.parse(text))
        .hasMessageContaining("truncated or corrupt");
  }
}
