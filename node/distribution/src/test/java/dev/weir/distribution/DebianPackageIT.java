package dev.weir.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The Debian packages, installed by dpkg into a root directory that has no Java. */
@Tag("releases")
@ExtendWith(SharedDatabase.class)
class DebianPackageIT {
  private static final String UNIT = "usr/lib/systemd/system/weir.service";

  @TempDir private Path directory;
  private Path root;
  private Command dpkg;

  /** The root has a shell and the C library. Its dpkg knows this machine's libc6 and systemd. */
  @BeforeEach
  void createRoot() throws IOException {
    root = directory.resolve("root");
    Command.of("cp", "-r", BuiltFiles.TARGET.resolve("system"), root).run();
    Command.of("install", "-D", "/bin/readlink", root.resolve("usr/bin/readlink")).run();
    Files.delete(root.resolve("etc/passwd"));
    Files.delete(root.resolve("etc/group"));
    String format =
        "Package: ${Package}\n"
            + "Status: ${Status}\n"
            + "Version: ${Version}\n"
            + "Architecture: ${Architecture}\n\n";
    Files.writeString(
        Files.createDirectories(root.resolve("var/lib/dpkg")).resolve("status"),
        Command.of("dpkg-query", "-Wf", format, "libc6", "systemd").run() + "\n");
    dpkg =
        Command.of(
            "dpkg",
            "--root=" + root,
            "--log=" + directory.resolve("dpkg.log"),
            "--force-script-chrootless");
  }

  private void install() {
    dpkg.with("-i", BuiltFiles.deb("weir-runtime"), BuiltFiles.deb("weir")).run();
  }

  @Test
  void commandOfTheUnit_servesAndStops() throws Exception {
    install();
    Properties unit = new Properties();
    try (var reader = Files.newBufferedReader(root.resolve(UNIT))) {
      unit.load(reader);
    }
    String[] user =
        Command.of("grep", "^" + unit.get("User") + ":", root.resolve("etc/passwd"))
            .run()
            .split(":");
    Command inside = Command.inReadOnlyRoot(root, user[2] + ":" + user[3]);
    Files.writeString(
        root.resolve("etc/weir/jvm.options"), "-Dedited=in etc\n", StandardOpenOption.APPEND);
    try (var node =
        new InstalledNode(inside.with((Object[]) unit.getProperty("ExecStart").split(" ")))) {
      node.assertServes(inside.with("weir"));
      assertThat(node.status("Uid")).isPositive();
      assertThat(node.proc("cmdline")).contains("\0-Dedited=in etc\0");
      node.assertStopsCleanly();
    }

    assertThat(Path.of(unit.getProperty("Documentation").replace("file:", root.toString())))
        .exists();
    assertThat(root.resolve("usr/share/doc/weir/docs/operations/databases.md")).exists();
    Files.writeString(root.resolve("etc/weir/node.yaml"), "regoin: eu\n");
    inside
        .with((Object[]) unit.getProperty("ExecStart").split(" "))
        .exitsWith(Integer.parseInt(unit.getProperty("RestartPreventExitStatus")));

    // Every service requires this target.
    Files.writeString(root.resolve(UNIT).resolveSibling("sysinit.target"), "[Unit]\n");
    assertThat(Command.of("systemd-analyze", "verify", "--root=" + root, "weir.service").run())
        .doesNotContain("weir");
  }

  @Test
  void editedConfiguration_survivesAnUpgrade_untilThePurge() throws IOException {
    install();
    Path config = Files.writeString(root.resolve("etc/weir/node.yaml"), "id: mine\n");
    Path next = directory.resolve("next");
    Command.of("dpkg-deb", "--raw-extract", BuiltFiles.deb("weir"), next).run();
    Command.of("sed", "-i", "s/^Version: .*/&+1/", next.resolve("DEBIAN/control")).run();
    Command.of("dpkg-deb", "-Znone", "--build", next).run();

    dpkg.with("-i", next + ".deb").run();
    assertThat(config).hasContent("id: mine");
    dpkg.with("--remove", "weir").run();
    assertThat(config).hasContent("id: mine");
    dpkg.with("--purge", "weir", "weir-runtime").run();
    assertThat(List.of("etc/weir", "usr/share/weir", "usr/lib/weir", UNIT))
        .noneMatch(path -> Files.exists(root.resolve(path)));
  }

  @Test
  void lintian_findsNoError() {
    for (String name : List.of("weir", "weir-runtime", "weir-tools", "weir-cassandra")) {
      Command.of("lintian", "--fail-on", "error", BuiltFiles.deb(name)).run();
    }
  }

  @Test
  void optionalPackages_addTheirDirectories() {
    install();
    dpkg.with("-i", BuiltFiles.deb("weir-tools"), BuiltFiles.deb("weir-cassandra")).run();
    assertThat(Command.inReadOnlyRoot(root, "65534:65534").with("weir", "bench", "ls").run())
        .contains("storm");
    assertThat(root.resolve("usr/share/weir/cassandra"))
        .isDirectoryContaining("glob:**/cassandra-all-*.jar");
  }
}
