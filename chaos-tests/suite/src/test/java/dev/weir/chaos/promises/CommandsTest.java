package dev.weir.chaos.promises;

import dev.weir.chaos.promises.ReleasedList.Seal;
import dev.weir.node.cli.CommandsInProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Every later version accepts the command lines of a released version. */
class CommandsTest {

  private static final ReleasedList LIST =
      ReleasedList.named(
          "commands.txt",
          new Seal(
              "4549845", 756, "d7aff471b4875f3fd04ac526d0e33d36ab9381bc5afd4b31bcac7262e77aceee"),
          new Seal(
              "2026-12-25",
              798,
              "de6f16b8f64d3733567b70a0adde17d6e0bfa54b89472ba09cd5a80319e55dd7"),
          new Seal(
              "2026-12-25, formats",
              809,
              "3a48c46392290dcc616cb04b2b64a98eeb39d3b6b3dca329bf66009f4daaedbd"),
          new Seal(
              "2026-12-25",
              810,
              "bec290427487c7ab74abdbade6511836491e9dbffb8b703d1f5792cc8f0203b2"),
          new Seal(
              "2026-12-25, CQL",
              843,
              "3e4a8d3dc16950c4a27cdacf19c40223d7defe286f8fd4870398835e05033188"),
          new Seal(
              "2026-12-25, advice",
              864,
              "885c55245944322d03d9f9b3be51f3fa9fc900c7a565f34b25fc104ca418e0d3"),
          new Seal(
              "2026-12-25, saved reports",
              865,
              "eba5360baf01ebe96f3faffb1ca98153bbeedbc01dda83f47f6bfb3fef8b7ea6"),
          new Seal(
              "2026-12-25, idle",
              867,
              "68b856ef7cce69ddc2c4d30f23ffde2662e410876fb5dd5383fd9959fab3972d"),
          new Seal(
              "2026-12-25, storage format",
              918,
              "0db0a56942b1c61ac0fd76701e31be85405dc5de3f0aaedf83f6a396a6f4e94e"),
          new Seal(
              "2026-12-26, copy",
              1050,
              "a45a18be06d0bc0807010dc9fc2211f3792467e421470ee1ec5ce316dd5738d9"),
          new Seal(
              "2026-12-26, copy finish",
              1068,
              "2a970b205cf6731073b778765e26b70de948c23eee6ae3bdad00fdc6fca1d5b6"),
          new Seal(
              "2026-12-27",
              1091,
              "cf324309f09b79055ccb3ccc674cf04a84eedecb37a5376fa67e9cbb0b0ae353"),
          new Seal(
              "2026-12-27, shares",
              1094,
              "1453ff4b14fdcb22339ab704822c55cb877d181c72ccdbac8f854b0b99484316"),
          new Seal(
              "2026-12-28, failover",
              1112,
              "e71f49d0a7f332682e037b952677e25543b9d6a31c3340f67c762ff05df21224"),
          new Seal(
              "2026-12-28, decision",
              1158,
              "3038b4bc192dc0b2459a66c4fb245dde28a39329e4fcd1c1e4efbebf1f414201"),
          new Seal(
              "2026-12-28, rules",
              1239,
              "e174bb8f21707b64874f4dde366e5e8efcf032b43f269bbc06a764adf4784670"),
          new Seal(
              "2026-12-31",
              1240,
              "bc1ec8b91ddc4d6f803018321ceac1458e9c68899dec8d32dd2e0eda6eafcbb0"),
          new Seal(
              "2027-01-01",
              1242,
              "654af5e001a111528cfbb14eab0da0b1a34ecec168dbade8a449142dd8a07cec"),
          new Seal(
              "2027-01-01, proxy",
              1322,
              "d7b885e694d00f4a8ac77277bb7cc9b7f5ef9c38bb127c7d45d6929935d41af9"),
          new Seal(
              "2027-01-03, database",
              1346,
              "859484c03a4028b426f59a91f3abe066a27353efee1ac578817986c130970dcc"),
          new Seal(
              "2027-01-04, status",
              1365,
              "8b75659d566ab81f37566a385cc06f50e27ccbc859a563f9bc70610384d67f92"),
          new Seal(
              "2027-01-05, reopen",
              1381,
              "e8126487065416deda565bdb8f5e6181278305b8882a65b79b7058afafa26c32"));

  private final Set<String> lines = new LinkedHashSet<>();

  @TempDir private Path directory;

  @Test
  void releasedCommandsAndOptions_areStillTaken() throws Exception {
    add(CommandsInProcess.tree().getCommandSpec());
    Path config = Files.writeString(directory.resolve("node.yaml"), "region: eu\n");
    Path missing = directory.resolve("missing");
    try (Socket silent = new Socket()) {
      // A port that is bound but does not listen refuses connections.
      silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String address = "127.0.0.1:" + silent.getLocalPort();
      CommandAnswers answers = new CommandAnswers(address, address);
      lines.addAll(answers.atOnce(CommandAnswers.OUT_OF_REACH));
      lines.addAll(
          answers.of(
              CommandAnswers.WITHOUT_NODES,
              Map.of("CONFIG", config.toString(), "MISSING", missing.toString())));
    }
    lines.addAll(FailoverDocuments.reports());
    LIST.check(lines);
  }

  private void add(CommandSpec command) {
    String name = command.qualifiedName(" ");
    lines.add(name + needs(command));
    for (OptionSpec option : command.options()) {
      for (String alias : option.names()) {
        lines.add(name + " " + alias + (option.arity().max() == 0 ? "" : " VALUE"));
      }
      values(option).forEach(value -> lines.add(name + " " + option.longestName() + " " + value));
    }
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      lines.add("%s [%s] %s".formatted(name, parameter.index(), parameter.paramLabel()));
    }
    command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .forEach(this::add);
  }

  /**
   * The required arguments. They are part of the command's line, because one more would break
   * scripts.
   */
  private static String needs(CommandSpec command) {
    return Stream.concat(
            command.options().stream().filter(ArgSpec::required).map(OptionSpec::longestName),
            command.positionalParameters().stream()
                .filter(ArgSpec::required)
                .map(PositionalParamSpec::paramLabel))
        .sorted()
        .collect(
            Collectors.collectingAndThen(
                Collectors.joining(", "), all -> all.isEmpty() ? "" : " needs " + all));
  }

  /** The values of an enum option, which are case-insensitive. */
  private static Collection<String> values(OptionSpec option) {
    Class<?> type = option.typeInfo().getType();
    return type.isEnum()
        ? Arrays.stream(type.getEnumConstants())
            .map(value -> value.toString().toLowerCase(Locale.ROOT))
            .toList()
        : Set.of();
  }
}
