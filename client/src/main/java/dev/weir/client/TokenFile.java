package dev.weir.client;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Supplies an access token from a file that another process rotates; see {@link
 * ClientConfig#withCredentials(Supplier)}. Every call reads the file, so keep it on a local disk.
 *
 * @param path holds the token; surrounding white space is ignored
 */
public record TokenFile(Path path) implements Supplier<Payload> {

  private static final long MAX_BYTES = 64 << 10;

  /**
   * Reads the current token.
   *
   * @throws WeirException FILE_UNREADABLE
   */
  @Override
  public Payload get() {
    try {
      if (Files.size(path) > MAX_BYTES) {
        throw new WeirException(ErrorCode.FILE_UNREADABLE, path + " is too long for a token");
      }
      String token = Files.readString(path, StandardCharsets.ISO_8859_1).strip();
      return Payload.of(token.getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new WeirException(ErrorCode.FILE_UNREADABLE, path + " cannot be read", e);
    }
  }
}
