package dev.weir.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Append;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Degraded;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Receipt;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.topology.ChannelId;
import java.text.Normalizer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how commands respond to mistyped and ambiguous arguments. */
class MistakesTest {

  private static final ChannelId GENERAL = ChannelId.ofName("#général");

  private final CommandFixture fixture = new CommandFixture();

  @BeforeEach
  void append() {
    assertThat(run("append #général hello --id 5 --author al")).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          delete #genéral 5 | 1 | has no message 5; did you mean '#général'?
          delete #général 6 | 1 | has no message 6
          get général 5 | 1 | did you mean '#général'?
          edit général 5 text | 1 | did you mean '#général'?
          delete général --before now | 0 | nothing to delete: no messages in the channel named
          delete #général --before 2010-01-01 | 0 | nothing to delete: no messages before 2010-01-01T
          history général | 0 | did you mean '#général'?
          history 9 --all | 0 | no messages in channel 9;
          history #général --after 1d | 0 | no messages in channel #général after 2020-05-31T12:00
          history #général --after 1709283600 | 0 | for that Unix time write 2024-03-01T09:00:00Z
          history #général --after 1709283600000 | 0 | for that Unix time write 2024-03-01T09:00:00Z
          history #général --after 20240301 | 0 | read as message id 20240301 (2015-01-01T
          history 42.0 | 2 | almost a number
          append +42 hello | 2 | almost a number
          history 9223372036854775808 | 2 | almost a number
          append #général other --id 5 --author al | 2 | belongs to another message
          append #général hello --id 5 --author bo | 2 | belongs to another message
          errors OVERLOADDE | 2 | did you mean OVERLOADED?
          history 42 --limit 0 | 2 | See weir history --help.
          token issue --key missing --subject a | 1 | cannot be read: no such file or directory
          config check missing.yaml | 1 | missing.yaml: no such file or directory
          """)
  void error_isExplained_andChangesNothing(String command, int status, String message) {
    assertThat(run(command)).isEqualTo(status);
    assertThat(fixture.err()).contains(message);
    assertThat(fixture.out()).doesNotContain("deleted");
    assertThat(fixture.node.messages(GENERAL))
        .extracting(Message::content)
        .containsExactly("hello");
  }

  @Test
  void channel_isTrimmedAndComposed() {
    assertThat(fixture.run("get", Normalizer.normalize(" #général\r", Normalizer.Form.NFD), "5\r"))
        .isZero();
  }

  @Test
  void labelOfANumberedChannel_leadsToItsNumber() {
    fixture.store(77, new MessageId(1), "hi");
    var _ =
        fixture.node.nameChannels(
            new NameChannels(Map.of(new ChannelId(77), "random")),
            Call.by(new Deadline(Long.MAX_VALUE)));
    run("history random");
    assertThat(fixture.err()).contains("did you mean 77 (random)?");
  }

  @Test
  void unknownOutcome_namesTheIdThatRepeatsTheAppend() {
    refuse(Append.class, ErrorCode.OUTCOME_UNKNOWN);
    assertThat(run("append 42 hi")).isEqualTo(ExitStatus.UNAVAILABLE);
    MessageId id = fixture.node.asked(Append.class).getLast().id();
    assertThat(fixture.err()).contains("repeat the command with --id " + id);

    fixture.node.failWhen(_ -> Optional.empty());
    assertThat(run("append 42 hi --id " + id)).isZero();
    assertThat(run("append 42 hi --id " + id)).isZero();
    assertThat(fixture.node.messages(new ChannelId(42)))
        .extracting(Message::id)
        .containsExactly(id);
  }

  @Test
  void deletionOfAMissingMessage_holdsWhenItArrives() {
    assertThat(run("delete 42 6 -o json")).isEqualTo(ExitStatus.FAILED);
    assertThat(fixture.json().get("deleted").asBoolean()).isFalse();
    assertThat(run("append 42 late --id 6")).isEqualTo(ExitStatus.USAGE);
    assertThat(fixture.err()).contains("was deleted");
  }

  @Test
  void refusedLookups_failNoCommand() {
    refuse(Get.class, ErrorCode.FORBIDDEN);
    assertThat(run("delete #général 5")).isZero();
    assertThat(fixture.node.messages(GENERAL)).isEmpty();
    refuse(NameChannels.class, ErrorCode.UNKNOWN_OPERATION);
    assertThat(run("append #new hi")).isZero();
  }

  @Test
  void idThatCannotBeChecked_isNotUsed() {
    refuse(Get.class, ErrorCode.OVERLOADED);
    assertThat(run("append #général other --id 5")).isEqualTo(ExitStatus.UNAVAILABLE);
    assertThat(fixture.node.asked(Append.class)).hasSize(1);
  }

  @Test
  void degradedAnswer_provesNoAbsence() {
    Degraded degraded = new Degraded(Degraded.Reason.OTHER_REGION, 1, 1);
    fixture.node.giveReceipts(
        new Receipt(Optional.empty(), Optional.of(degraded), Optional.empty()));
    assertThat(run("delete 42 6")).isZero();
  }

  private void refuse(Class<?> type, ErrorCode code) {
    fixture.node.failWhen(request ->
        Optional.of(new WeirException(code, "refused")).filter(_ -> type.isInstance(request)));
  }

  private int run(String command) {
    return fixture.run(command.split(" "));
  }
}
