package dev.weir.node.embedded;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses where caches, the demo's data and the drills' state are kept. */
public final class WorkDirectories {

  private WorkDirectories() {}

  /**
   * The preferred directory, if this user may write there. Otherwise one of the same name in the
   * user's cache directory, or else below the temporary directory.
   *
   * @param preferred a directory in the checkout, which may be read-only or another user's
   */
  public static Path writable(Path preferred) {
    return first(List.of(preferred.toAbsolutePath().normalize()), Files::isWritable)
        .orElseGet(() -> ofUser(preferred.getFileName().toString()));
  }

  /** A directory in the user's cache directory, or else below the temporary directory. */
  public static Path ofUser(String name) {
    String xdg = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    return first(
            List.of(
                Path.of(xdg, "weir", name),
                Path.of(System.getProperty("user.home"), ".cache", "weir", name)),
            Files::isWritable)
        .orElseGet(
            () -> privateDirectory(Path.of(System.getProperty("java.io.tmpdir"))).resolve(name));
  }

  /**
   * Returns the first directory that can be written or created. Skips relative paths, which come
   * from unset variables.
   */
  static Optional<Path> first(List<Path> directories, Predicate<Path> isWritable) {
    return directories.stream()
        .filter(directory -> directory.isAbsolute() && isWritable.test(existing(directory)))
        .findFirst();
  }

  private static Path existing(Path directory) {
    Path parent = directory.getParent();
    return Files.exists(directory) || parent == null ? directory : existing(parent);
  }

  /**
   * Returns a private directory inside a shared one. It must be private because jars in it are
   * executed.
   */
  static Path privateDirectory(Path shared) {
    try {
      Path probe = Files.createTempFile(shared, "weir", null);
      UserPrincipal user = Files.getOwner(probe);
      Files.delete(probe);
      Path own = shared.resolve("weir-" + user.getName());
      try {
        return Files.createDirectory(
            own,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      } catch (FileAlreadyExistsException e) {
        if (Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS)
            && Files.getOwner(own, LinkOption.NOFOLLOW_LINKS).equals(user)) {
          return own;
        }
        throw new IOException(own + " is not a directory of this user", e);
      }
    } catch (IOException e) {
      throw new WeirException(
          ErrorCode.FILE_UNREADABLE,
          "no directory to work in (%s); set XDG_CACHE_HOME to a writable one"
              .formatted(e.getMessage()),
          e);
    }
  }
}
