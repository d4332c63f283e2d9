package dev.weir.test.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The directory that all builds of a user share: unpacked jars, start-up caches, running databases.
 */
public record CacheDirectory(Path root) {
  private static final String PROPERTY = "weir.test.cache";
  private static final Duration KEEP_UNUSED = Duration.ofDays(30);

  /** A JVM can hold a file's lock only once, so its threads take turns here. */
  private static final Map<Path, Object> MONITORS = new ConcurrentHashMap<>();

  /** Work in a directory that no other thread or process changes meanwhile. */
  @FunctionalInterface
  public interface Exclusive<T> {
    T in(Path directory) throws IOException;
  }

  public CacheDirectory {
    root = root.toAbsolutePath().normalize();
  }

  /** Returns the configured directory, or one below the user's cache directory. */
  public static CacheDirectory located() {
    String configured = System.getProperty(PROPERTY, "");
    Path xdg = Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME", ""));
    Path caches = xdg.isAbsolute() ? xdg : Path.of(System.getProperty("user.home"), ".cache");
    return new CacheDirectory(
        configured.isBlank() ? caches.resolve("weir/test") : Path.of(configured));
  }

  /** Creates a subdirectory, waits for its lock, and runs the work. */
  public <T> T locked(String name, Exclusive<T> work) {
    try {
      Path directory = Files.createDirectories(root.resolve(name)).toRealPath();
      synchronized (MONITORS.computeIfAbsent(directory, key -> new Object())) {
        try (FileChannel file = FileChannel.open(root.resolve(name + ".lock"), CREATE, WRITE)) {
          file.lock();
          return work.in(directory);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot use %s (%s); set -D%s to a writable directory".formatted(root, e, PROPERTY), e);
    }
  }

  /**
   * Unpacks a zip file that is nested in a kit's jar, once for each content. The directory appears
   * atomically, so a killed build leaves no partial one.
   */
  public Path unpacked(String bundle) {
    return locked(
        "jars",
        jars -> {
          Path target = jars.resolve(bundle + "-" + checksum(bundle));
          Instant now = InstantSource.system().instant();
          if (!Files.isDirectory(target)) {
            list(jars).stream()
                .filter(old -> old.toFile().lastModified() < now.minus(KEEP_UNUSED).toEpochMilli())
                .forEach(CacheDirectory::delete);
            Path unfinished = jars.resolve("unfinished");
            delete(unfinished);
            unzip(bundle, unfinished);
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
          }
          return Files.setLastModifiedTime(target, FileTime.from(now));
        });
  }

  private static String checksum(String bundle) throws IOException {
    try (InputStream text = resource(bundle + ".zip.sha256")) {
      return new String(text.readNBytes(16), UTF_8);
    }
  }

  private static void unzip(String bundle, Path directory) throws IOException {
    try (var zip = new ZipInputStream(new BufferedInputStream(resource(bundle + ".zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName()).normalize();
        if (!entry.isDirectory() && file.startsWith(directory)) {
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
    }
  }

  private static InputStream resource(String name) {
    InputStream bytes =
        CacheDirectory.class.getClassLoader().getResourceAsStream("META-INF/weir/" + name);
    if (bytes == null) {
      throw new IllegalStateException(
          "the class path lacks META-INF/weir/%s; use the kit's packaged jar".formatted(name));
    }
    return bytes;
  }

  /** Returns a directory's entries, sorted; none if it cannot be listed. */
  public static List<Path> list(Path directory) {
    File[] files = directory.toFile().listFiles();
    return files == null ? List.of() : Stream.of(files).map(File::toPath).sorted().toList();
  }

  /** Deletes a tree as far as possible. Another process may delete it at the same time. */
  public static void delete(Path tree) {
    if (!Files.isSymbolicLink(tree)) {
      list(tree).forEach(CacheDirectory::delete);
    }
    tree.toFile().delete();
  }
}
