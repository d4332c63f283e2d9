package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import dev.weir.messages.WeirException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The revocations in force, which all ports and all outgoing connections to nodes share. */
public final class RevocationList {

  private static final Logger log = LoggerFactory.getLogger(RevocationList.class);

  /** Revokes nothing. */
  public static final RevocationList NONE = new RevocationList(Optional.empty());

  private final Optional<Path> file;
  private volatile Revocations current = Revocations.NONE;

  /** Reads no file yet. */
  public RevocationList(Path file) {
    this(Optional.of(file));
  }

  private RevocationList(Optional<Path> file) {
    this.file = file;
  }

  public Optional<Path> file() {
    return file;
  }

  /** Returns a copy of {@code tls} that follows this list. */
  public Tls applyTo(Tls tls) {
    return tls.revoking(() -> current);
  }

  /**
   * Reads the file. Blocks.
   *
   * @throws WeirException FILE_UNREADABLE; the previous entries stay in force
   */
  synchronized Revocations refresh() {
    if (file.isEmpty()) {
      return current;
    }
    Revocations read = Revocations.read(file.get());
    if (!read.equals(current)) {
      current = read;
      log.info("{} entries of {} revoke tokens or certificates", current.count(), file.get());
      for (String line : current.unrecognized()) {
        log.warn("'{}' in {} is not an id, serial number or subject", line, file.get());
      }
    }
    return current;
  }
}
