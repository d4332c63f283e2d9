package dev.weir.node.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import picocli.CommandLine.Command;

/** Shows the version. */
@Command(
    name = "version",
    header = "Shows the version.",
    description = "Shows the versions of Weir and Java, and the operating system.",
    footer = "  weir version -o json")
public final class VersionCommand implements CliCommand {

  private static final String POM = "/META-INF/maven/dev.weir/weir-node/pom.properties";

  @Override
  public int run(CommandContext context) throws IOException {
    Map<String, String> version = versions();
    Output output = context.output();
    if (output.isJson()) {
      output.json(version);
    }
    version.forEach((what, which) -> output.line(what + " " + which));
    return ExitStatus.OK;
  }

  /** Returns the versions of Weir and Java, and the operating system. */
  public static Map<String, String> versions() throws IOException {
    Map<String, String> versions = new LinkedHashMap<>();
    versions.put("weir", version());
    versions.put("java", Runtime.version().toString());
    versions.put("system", System.getProperty("os.name") + " " + System.getProperty("os.arch"));
    return versions;
  }

  /** Reads the version that Maven puts into the jar. */
  private static String version() throws IOException {
    try (InputStream pom = VersionCommand.class.getResourceAsStream(POM)) {
      Properties properties = new Properties();
      if (pom != null) {
        properties.load(pom);
      }
      return properties.getProperty("version", "(not packaged)");
    }
  }
}
