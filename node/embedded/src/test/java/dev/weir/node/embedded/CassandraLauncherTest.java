package dev.weir.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The child's command line. */
final class CassandraLauncherTest {
  private static final MemberDirectory DIRECTORY = new MemberDirectory(Path.of("/db/eu-1"));

  @Test
  void defaultTuning_smallHeapQuickCompilerAndCache(@TempDir Path root) throws IOException {
    Path cache = Files.createFile(root.resolve("c.aot"));
    var launcher = new CassandraLauncher(Path.of("/l.jar"), Optional.of(cache));

    List<String> command = launcher.command(DIRECTORY, DatabaseTuning.DEFAULT);

    assertThat(command)
        .startsWith(Path.of(System.getProperty("java.home"), "bin", "java").toString())
        .contains("-Xms64m", "-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:AOTCache=" + cache)
        .contains("-Dcassandra.config=file:///db/eu-1/conf/cassandra.yaml")
        .endsWith("-jar", "/l.jar", "/db/eu-1/lock", "" + ProcessHandle.current().pid());
  }

  @Test
  void onlyAMemberWithData_skipsTheAddressCheck(@TempDir Path root) throws IOException {
    var launcher = new CassandraLauncher(Path.of("/l.jar"), Optional.empty());
    var directory = new MemberDirectory(root);
    String skip = "-Dcassandra.allow_unsafe_join=true";

    assertThat(launcher.command(directory, DatabaseTuning.DEFAULT)).doesNotContain(skip);
    Files.createDirectories(directory.data().resolve("tables/system"));
    assertThat(launcher.command(directory, DatabaseTuning.DEFAULT)).contains(skip);
  }

  @Test
  void benchmarks_fullCompilerAndTheirHeap() {
    var launcher = new CassandraLauncher(Path.of("/l.jar"), Optional.empty());

    List<String> command = launcher.command(DIRECTORY, DatabaseTuning.DEFAULT.forBenchmarks(2_048));

    assertThat(command)
        .contains("-Xmx2048m")
        .noneMatch(argument -> argument.startsWith("-XX:TieredStopAtLevel"))
        .noneMatch(argument -> argument.startsWith("-XX:AOTCache"));
  }
}
