package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.RunOrigin;
import dev.weir.chaos.load.InvalidMeasurementException;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.CommandsInProcess;
import dev.weir.node.cli.command.AnsiStyle;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.StandardOutput;
import dev.weir.node.cli.command.StandardStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class BenchScenariosTest {

  @Test
  void names_areUniqueAndFound() {
    assertThat(BenchScenarios.ALL).extracting(BenchScenarios.Entry::name).doesNotHaveDuplicates();
    assertThat(BenchScenarios.ALL)
        .allSatisfy(each -> assertThat(BenchScenarios.of(each.name())).isSameAs(each.scenario()));
  }

  @Test
  void unknownName_saysWhereTheyAreListed() {
    assertThatThrownBy(() -> BenchScenarios.of("strom"))
        .isInstanceOf(WeirException.class)
        .hasMessageContaining("strom")
        .hasMessageContaining("weir bench ls");
  }

  @Test
  void severalNames_mustAllShareTheSetup() {
    assertThat(BenchScenarios.of("cold,storm,append,edit,spread,poll")).isNotNull();
    assertThatThrownBy(() -> BenchScenarios.of("cold,fanout")).hasMessageContaining("run it alone");
    assertThatThrownBy(() -> BenchScenarios.of("cold,")).hasMessageContaining("no scenario ''");
  }

  @Test
  void savedReport_namesItsOrigin(@TempDir Path folder) throws IOException {
    var report = new BenchReport("storm", List.of(), List.of(), List.of());
    report.save(folder, RunOrigin.of(folder, Instant.EPOCH, List.of("--rounds=1")));
    JsonNode saved = JsonMapper.shared().readTree(folder.resolve("storm.json"));
    assertThat(saved.at("/run/options").toString()).isEqualTo("[\"--rounds=1\"]");
    assertThat(saved.at("/run/machine").asString()).contains("CPUs", "Java");
    assertThat(saved.at("/run/commit").asString()).isNotEmpty();
  }

  @Test
  void invalidMeasurement_isAUsualErrorInJson_andSuggestsNoRetry() {
    var out = new ByteArrayOutputStream();
    var streams =
        new StandardStreams(
            InputStream.nullInputStream(),
            new StandardOutput(out, () -> true),
            new PrintStream(OutputStream.nullOutputStream()),
            Set.of());
    var output = new Output(streams, Output.Format.JSON, new AnsiStyle(false));

    int status =
        BenchScenario.reportInvalid(
            output, "storm", new InvalidMeasurementException("a read failed"));
    output.flush();

    JsonNode error = JsonMapper.shared().readTree(out.toByteArray()).path("error");
    assertThat(error.propertyNames()).containsExactly("code", "number", "message", "advice");
    assertThat(error.get("message").asString()).startsWith("storm: a read failed");
    assertThat(status).isEqualTo(ExitStatus.FAILED);
  }

  @ParameterizedTest
  @CsvSource({
    "bystander --case cursor, cursors",
    "bystander --side weir, endpoint",
    "bystander --case scan --side client, leave out --side",
    "harm --case point, hot-shard",
    "overload --case cql, ports",
    "cql --case rest, protect"
  })
  void wrongCaseOrSide_isRefusedWithAdvice(String arguments, String advice) {
    CommandsInProcess weir = new CommandsInProcess(Map.of());
    assertThat(weir.run(("bench run " + arguments).split(" "))).isEqualTo(2);
    assertThat(weir.err()).contains(advice);
  }

  @Test
  void zipf_drawsInProportion() {
    ZipfDistribution zipf = new ZipfDistribution(3); // 6/11, 3/11, 2/11
    assertThat(zipf.at(0)).isZero();
    assertThat(zipf.at(0.54)).isZero();
    assertThat(zipf.at(0.55)).isEqualTo(1);
    assertThat(zipf.at(0.81)).isEqualTo(1);
    assertThat(zipf.at(0.82)).isEqualTo(2);
    assertThat(zipf.at(0.999_999)).isEqualTo(2);
  }
}
