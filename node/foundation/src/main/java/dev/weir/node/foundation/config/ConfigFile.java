package dev.weir.node.foundation.config;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The content of a configuration file.
 *
 * @param name the name for error messages
 * @param text YAML
 */
public record ConfigFile(String name, String text) {

  /**
   * Reads a file.
   *
   * @throws WeirException {@code FILE_UNREADABLE}
   */
  public static ConfigFile read(Path path) {
    try {
      return new ConfigFile(path.toString(), Files.readString(path));
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.FILE_UNREADABLE, "cannot read %s: %s".formatted(path, FileErrors.reason(e)), e);
    }
  }
}
