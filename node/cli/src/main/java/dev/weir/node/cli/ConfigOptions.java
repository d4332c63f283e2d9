package dev.weir.node.cli;

import dev.weir.node.foundation.config.ConfigFile;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mixin with the options that configure a node. */
final class ConfigOptions {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "YAML configuration file; see weir config example.")
  private @Nullable Path file;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Set a key, overriding the environment and the file. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  Optional<ConfigFile> file() {
    return Optional.ofNullable(file).map(ConfigFile::read);
  }

  Map<String, String> flags() {
    return new LinkedHashMap<>(settings);
  }

  boolean hasFile() {
    return file != null;
  }
}
