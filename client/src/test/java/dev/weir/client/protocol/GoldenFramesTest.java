package dev.weir.client.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Pins the released wire format. {@code golden.txt} has one frame per line and is append-only. */
class GoldenFramesTest {

  /** Number of lines to their SHA-256. New lines need a new entry; no entry is ever changed. */
  private static final SortedMap<Integer, String> SEALS =
      new TreeMap<>(
          Map.of(
              43,
              "bdc5cc4fd58af7af4f733af6c438a4ead3330f73fe8df8f09977e054e9796ad5",
              45,
              "30a8869c3f94ed60bf62096e9fb46b54a2181d321da0249a23f9fedb39cd44a0",
              49,
              "df3f1998d7667f7d900be766ea216dab0f893d64e73aa792eaff9c55a6407cc3",
              51,
              "ea9d595684c876172296ce5fa4b87d7f4c7487b0ecbd48dd5243e82c58120a10",
              52,
              "6c59252f3871f39a743654cbb1699fcf1c6d776c96333a1036c1746048cfd125",
              55,
              "70ed106022b014470bab90e18da8f9f53ddb3d6cc677ec47e65d47ee22288155",
              57,
              "654cae23da816cdbd6bd52e6298a01d82ac76e96e5b766feb6c2026c5aaac672",
              58,
              "400050d0f21af6751c0afd1147e79078f7265b13e40776045ea7d1e2d993b901",
              62,
              "c619fdf7c32fdbf1ac658e3c18e192127a5b4a7e4fd170c1808a4f8853b3300b"));

  private final List<String> lines;

  GoldenFramesTest() throws IOException {
    try (InputStream file = GoldenFramesTest.class.getResourceAsStream("golden.txt")) {
      lines = new String(Objects.requireNonNull(file).readAllBytes(), UTF_8).lines().toList();
    }
  }

  @Test
  void releasedLines_stayToTheByte() {
    SEALS.forEach((count, seal) ->
        assertThat(sealOf(count))
            .as(
                "The first %d lines of golden.txt are released. CONTRIBUTING.md, What is promised: "
                    + "released lines are neither changed, moved nor removed.",
                count)
            .isEqualTo(seal));
  }

  @Test
  void newLines_areSealed() {
    assertThat(SEALS.lastKey())
        .as("golden.txt has grown: add to SEALS: %d, \"%s\"", lines.size(), sealOf(lines.size()))
        .isGreaterThanOrEqualTo(lines.size());
  }

  @Test
  void eachLine_isReadAsItsValue_andWrittenToTheByte() {
    Map<String, String> golden = hexByName();
    assertThat(golden).containsOnlyKeys(GoldenFrames.all().keySet());
    SoftAssertions differences = new SoftAssertions();
    golden.forEach((name, hex) -> {
      FrameWithFeatures value = GoldenFrames.all().get(name);
      differences.assertThat(decoded(hex)).as("%s, read", name).isEqualTo(value);
      differences.assertThat(GoldenFrames.hex(name)).as("%s, written", name).isEqualTo(hex);
    });
    differences.assertAll();
  }

  @Test
  void eachTypeOfFrame_hasALine() {
    Set<Integer> types =
        Stream.of(RequestLayouts.TABLE, ReplyLayouts.TABLE)
            .map(BodyLayout.Table::layouts)
            .flatMap(Collection::stream)
            .map(BodyLayout::type)
            .collect(Collectors.toSet());
    assertThat(hexByName().values())
        .extracting(hex -> HexFormat.fromHexDigits(hex, 10, 12))
        .as("types of frames in golden.txt")
        .containsAll(types);
  }

  private Map<String, String> hexByName() {
    Map<String, String> golden = new LinkedHashMap<>();
    for (String line : lines) {
      String[] parts = line.split(" = ", 2);
      assertThat(golden.put(parts[0], parts[1])).as("a second line for %s", parts[0]).isNull();
    }
    return golden;
  }

  private static FrameWithFeatures decoded(String hex) {
    return FrameWithFeatures.decoded(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
  }

  private String sealOf(int count) {
    String first =
        lines.stream().limit(count).map(line -> line + "\n").collect(Collectors.joining());
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(first.getBytes(UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
