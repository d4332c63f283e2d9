package dev.weir.chaos.promises;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.promises.ReleasedList.Seal;
import dev.weir.node.cli.CommandsInProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A released node's configuration keeps its meaning in every later version. */
class ConfigKeysTest {

  private static final ReleasedList LIST =
      ReleasedList.named(
          "config-keys.txt",
          new Seal(
              "4549845", 99, "10f9c6ab56667a8b5f12ffa5a0128d9a5f4183b93cfb192349c03d53e8d454cc"),
          new Seal(
              "2026-12-21",
              105,
              "79f35ebd4773bb12acc3311cdc0041575ceababa78c2f37a9b2df735db0b59f4"),
          new Seal(
              "2026-12-25, CQL",
              117,
              "85220e878896064886eae6bbdf6ee03a2960570170d591e47c0ca8558e45cb86"),
          new Seal(
              "2026-12-25, console",
              118,
              "6f7e728b4c538186525759965504628410a5a4adfc504aeaa8a9e65a4d413f0d"),
          new Seal(
              "2026-12-25, traces",
              121,
              "4fd477c762d1fdfbf83c7945461cc04a268f19b5451393cc559f8d8e3dd16cb9"),
          new Seal(
              "2026-12-25, storage format",
              122,
              "dab42279098114ea368cc82810f7889ba20eda4df5494438ca1d9b05be7153d3"),
          new Seal(
              "2026-12-26, copy",
              124,
              "0955ecd9a66f48d1ef1b11d3a6b6944e7221e553a361211cae597e7c70c5438e"),
          new Seal(
              "2026-12-27",
              125,
              "19a769e380d142a88c3f7a870f7e2849852a79afc4316f14d14824564d96e761"),
          new Seal(
              "2026-12-27, routing",
              128,
              "7c3f845827126dc633eb7a5e43f246f478a2ea0e8593c977f2f7b57187a1a6c6"),
          new Seal(
              "2026-12-27, shares",
              132,
              "70fc60e8ce4c34297cc15a2e5de3fab1098e38ea15984204453ce957f1cf6ff7"),
          new Seal(
              "2026-12-28, failover",
              136,
              "7f7c46381326159fd4cbd5d617d5b01432e29f46d939dde0c312ffe6f27f24ab"),
          new Seal(
              "2026-12-28, rules",
              138,
              "40e26c7ef50ad26759faeb0e073faa67f3565e2c9f297f0251c0abd0a92aaf2a"),
          new Seal(
              "2026-12-31",
              145,
              "1661946e31bf589edc9dc1ff0015146e452eaceba446101a95b2b00dc5fb99b7"),
          new Seal(
              "2027-01-01",
              148,
              "43c71b620ac1bca2f37783642b499b3af4eebd5be1ed0eeb0d658f0b73f35ed0"),
          new Seal(
              "2027-01-01, proxy",
              159,
              "d7afc316fdd5eaa525f5013dfd46653450572934c8c32adc26e7bcda35295996"),
          new Seal(
              "2027-01-04, batches",
              162,
              "a94abd10832c9e4e9838900eea84bb4b17180c28f6a949fa504bc158aa4e10b4"),
          new Seal(
              "2027-01-05, plaintext database",
              165,
              "7cf39fe8b7295b9a416a8a3293259d3a4748acb879098fbd875fcd646184d947"));

  /** Such as {@code text, json}, or {@code true or false}. */
  private static final Pattern CHOICE = Pattern.compile("[a-z-]+((, | or )[a-z-]+)+");

  private static final Pattern VALUE = Pattern.compile("(WEIR_[A-Z0-9_]+)=(.*)");

  /** The key matters only while a keyspace is created, so its default affects no deployment. */
  private static final String CHANGED_DEFAULT = "database.format, WEIR_DATABASE_FORMAT: \"1\"";

  /** Some values need another key. */
  private static final Map<String, String> COMPANIONS =
      Map.of(
          "WEIR_CLUSTER_DIRECTORY", "members",
          "WEIR_CLUSTER_DNS_NAME", "weir.example",
          "WEIR_CLUSTER_MEMBERS", "127.0.0.1:7500");

  @TempDir private Path directory;

  @Test
  void releasedKeysDefaultsAndValues_areStillTaken() throws IOException {
    Set<String> present = new LinkedHashSet<>();
    Set<String> values = LIST.lines();
    for (JsonNode key : keys()) {
      String variable = key.get("variable").asString();
      present.add(
          "%s, %s: \"%s\""
              .formatted(key.get("key").asString(), variable, key.get("default").asString()));
      words(key.get("allowed").asString()).forEach(value -> values.add(variable + "=" + value));
    }
    Path empty = Files.createFile(directory.resolve("node.yaml"));
    values.stream().filter(value -> isTaken(empty, value)).sorted().forEach(present::add);
    present.add(CHANGED_DEFAULT);
    LIST.check(present);
  }

  private static JsonNode keys() {
    CommandsInProcess weir = new CommandsInProcess(Map.of());
    assertThat(weir.run("config", "example", "-o", "json")).isZero();
    return JsonMapper.shared().readTree(weir.out()).get("keys");
  }

  /** The words of a choice; nothing for keys that take numbers, durations or text. */
  private static List<String> words(String allowed) {
    return CHOICE.matcher(allowed).matches() ? List.of(allowed.split(", | or ")) : List.of();
  }

  private static boolean isTaken(Path file, String value) {
    Matcher parts = VALUE.matcher(value);
    if (!parts.matches()) {
      return false;
    }
    return Stream.of(Map.<String, String>of(), COMPANIONS)
        .anyMatch(others -> {
          Map<String, String> environment = new HashMap<>(others);
          environment.put(parts.group(1), parts.group(2));
          return new CommandsInProcess(environment).run("config", "check", file.toString()) == 0;
        });
  }
}
