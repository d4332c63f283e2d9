package dev.weir.chaos.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.workload.ChatLoad;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Message;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the whole demo on its own ports and addresses. */
@Tag("long")
@Tag("chaos")
class DemoIT {

  private static final int BASE_PORT = 30_000 + (int) (ProcessHandle.current().pid() % 2_000);

  @Test
  void demo_runsWithoutErrors_andLeavesNothingBehind(@TempDir Path directory) throws Exception {
    String network = "127.5." + BASE_PORT % 250;
    DemoTopology sites = DemoTopology.together(BASE_PORT, network);
    List<RegionPlan> regions = sites.regions();
    List<String> steps = new ArrayList<>();
    long children = ProcessHandle.current().descendants().count();
    try (Demo demo =
        Demo.start(sites, ClusterTuning.SMALL, 50, directory, System::nanoTime, steps::add)) {
      pressCtrlCInTheChildren();
      List<String> lines = new ArrayList<>();
      demo.watch(Optional.of(Duration.ofSeconds(3)), lines::add);
      DemoReport report = demo.report();

      assertThat(report.isGood()).as(report.json()).isTrue();
      assertThat(report.json()).contains("\"started_ms\": ", "\"errors\": 0", "\"read_p99_ms\": ");
      assertThat(lines).isNotEmpty().allMatch(line -> line.contains("errors 0"));
      assertThat(demo.inventory()).hasSize(6);
      assertBothRegionsHoldTheHotChannel(regions);
    }
    assertThat(ProcessHandle.current().descendants().count()).isEqualTo(children);
    for (int port : new int[] {BASE_PORT, BASE_PORT + 1, BASE_PORT + 10, BASE_PORT + 11}) {
      try (ServerSocket free = new ServerSocket()) {
        free.bind(new InetSocketAddress("127.0.0.1", port));
      }
    }
  }

  /** A terminal sends SIGINT to all its processes; the children must ignore it. */
  private static void pressCtrlCInTheChildren() throws Exception {
    for (ProcessHandle child : ProcessHandle.current().descendants().toList()) {
      new ProcessBuilder("kill", "-INT", Long.toString(child.pid())).start().waitFor();
    }
  }

  private static void assertBothRegionsHoldTheHotChannel(List<RegionPlan> regions) {
    for (RegionPlan region : regions) {
      String contact = region.nodes().getLast().listen().toString();
      try (WeirClient client = WeirClient.connect(ClientConfig.of(contact))) {
        List<Message> messages = client.channel(ChatLoad.HOT).latest(50).messages();
        assertThat(messages)
            .isNotEmpty()
            .anyMatch(message -> message.id().region() == 0)
            .anyMatch(message -> message.id().region() == 1);
        assertRegionsWriteTextsOfTheirOwn(messages);
      }
    }
  }

  /** A few sentences may repeat by chance, but not a tenth of them. */
  private static void assertRegionsWriteTextsOfTheirOwn(List<Message> messages) {
    assertThat(messages.stream().map(Message::content).distinct().count())
        .isGreaterThan(messages.size() * 9L / 10);
  }
}
