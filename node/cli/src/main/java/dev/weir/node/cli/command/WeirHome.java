package dev.weir.node.cli.command;

import dev.weir.node.embedded.WorkDirectories;
import java.nio.file.Files;
import java.nio.file.Path;

/** The directory that Weir runs from: a checkout or an installation. */
public record WeirHome(Path root) {

  /** Returns the directory that the launcher names in the system property {@code weir.home}. */
  public static WeirHome ofProcess() {
    return new WeirHome(Path.of(System.getProperty("weir.home", ".")).toAbsolutePath().normalize());
  }

  /** Returns the word that starts Weir, for commands that the user copies from the output. */
  public String command() {
    return isInstallation() ? "weir" : "./weir";
  }

  /** Returns the script that starts Weir. */
  public Path launcher() {
    return root.resolve(isInstallation() ? "bin/weir" : "weir");
  }

  /** Returns a directory for a tool's data. An installation stays unchanged, even under root. */
  public Path workDirectory(String name) {
    return isInstallation()
        ? WorkDirectories.ofUser(name)
        : WorkDirectories.writable(root.resolve("chaos-tests/target").resolve(name));
  }

  private boolean isInstallation() {
    return Files.exists(root.resolve("bin/weir"));
  }
}
