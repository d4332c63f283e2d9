package dev.weir.node.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.weir.node.embedded.DatabaseException.Reason;
import dev.weir.node.embedded.child.DatabaseMain;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ClassFileFormatVersion;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.cassandra.security.ThreadAwareSecurityManager;

/**
 * The small jar that starts a node of the embedded Cassandra with {@code java -jar}.
 *
 * <p>Its manifest supplies Cassandra's class path and opens the modules that Cassandra needs. It
 * holds the child's main class and the security manager's replacement, which must precede
 * Cassandra's own class. The JVM's start-up cache also requires a class path without directories.
 *
 * @param path the jar
 * @param key changes with the JDK, Cassandra's jars and the classes in this jar
 */
record LauncherJar(Path path, String key) {
  private static final String EXPORTS =
      "java.base/jdk.internal.misc java.base/jdk.internal.ref java.base/sun.nio.ch"
          + " java.management.rmi/com.sun.jmx.remote.internal.rmi java.rmi/sun.rmi.registry"
          + " java.rmi/sun.rmi.server java.sql/java.sql";
  private static final String OPENS =
      "java.base/java.lang java.base/java.lang.module java.base/java.lang.reflect java.base/java.io"
          + " java.base/java.nio java.base/java.util java.base/jdk.internal.loader"
          + " java.base/jdk.internal.ref java.base/jdk.internal.reflect"
          + " java.base/jdk.internal.math java.base/jdk.internal.module java.base/sun.nio.ch"
          + " jdk.management/com.sun.management.internal";

  private static final int MAJOR_VERSION_OFFSET = 6;

  private static final List<String> CLASSES =
      List.of(
          DatabaseMain.class.getName(),
          DatabaseMain.class.getPackageName() + ".ClusterView",
          ThreadAwareSecurityManager.class.getName(),
          ThreadAwareSecurityManager.class.getName() + "$NoPermissions");

  /**
   * Finds the jar for this installation in its cache, or builds it there. Call under the cache's
   * lock.
   */
  static LauncherJar provide(CassandraInstallation installation) {
    List<Path> jars = installation.sortedJars();
    try {
      // The JVM resolves the class path against the real directory of the jar.
      Manifest manifest = manifest(installation.cache().toRealPath(), jars);
      Map<String, byte[]> classes = classes();
      if (installation.java11().isPresent()) {
        classes.values().forEach(LauncherJar::markForJava11);
      }
      String key = key(jars, manifest, classes);
      Path path = installation.cache().resolve("cassandra-" + key + ".jar");
      if (!Files.exists(path)) {
        Path unfinished = Files.createTempFile(installation.cache(), "launcher", ".unfinished");
        write(unfinished, manifest, classes);
        Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
      }
      return new LauncherJar(path, key);
    } catch (IOException e) {
      throw new DatabaseException(
          Reason.SYSTEM_REFUSED, "cannot build the launcher jar in " + installation.cache(), e);
    }
  }

  static Manifest manifest(Path directory, List<Path> sortedJars) {
    var manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    main.put(Attributes.Name.MAIN_CLASS, DatabaseMain.class.getName());
    main.put(
        Attributes.Name.CLASS_PATH,
        String.join(" ", sortedJars.stream().map(jar -> relative(directory, jar)).toList()));
    main.putValue("Enable-Native-Access", "ALL-UNNAMED");
    main.putValue("Add-Exports", EXPORTS);
    main.putValue("Add-Opens", OPENS);
    return manifest;
  }

  /**
   * Returns the path relative to the launcher jar. With absolute URLs, the start-up cache silently
   * omits the classes.
   */
  private static String relative(Path directory, Path jar) {
    try {
      return new URI(null, null, directory.relativize(jar).toString(), null).getRawPath();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("invalid class path entry: " + jar, e);
    }
  }

  /**
   * Hashes what the start-up cache depends on: the exact JDK, and each jar's path, size and
   * modification time.
   */
  static String key(List<Path> sortedJars, Manifest manifest, Map<String, byte[]> classes)
      throws IOException {
    MessageDigest digest = sha256();
    for (String property : List.of("java.home", "java.vm.version", "java.vm.vendor", "os.arch")) {
      digest.update(System.getProperty(property, "").getBytes(UTF_8));
    }
    for (Path jar : sortedJars) {
      var attributes = Files.readAttributes(jar, BasicFileAttributes.class);
      String state = jar + " " + attributes.size() + " " + attributes.lastModifiedTime().toMillis();
      digest.update(state.getBytes(UTF_8));
    }
    digest.update(manifest.getMainAttributes().entrySet().toString().getBytes(UTF_8));
    classes.values().forEach(digest::update);
    return HexFormat.of().formatHex(digest.digest(), 0, 8);
  }

  private static Map<String, byte[]> classes() throws IOException {
    Map<String, byte[]> classes = new LinkedHashMap<>();
    for (String name : CLASSES) {
      String file = name.replace('.', '/') + ".class";
      try (InputStream bytes = LauncherJar.class.getClassLoader().getResourceAsStream(file)) {
        if (bytes == null) {
          throw new IOException("Weir's jar lacks " + file);
        }
        classes.put(file, bytes.readAllBytes());
      }
    }
    return classes;
  }

  /**
   * Sets a class file's version to Java 11. The classes need nothing newer, but are compiled with
   * the rest of the node.
   */
  private static void markForJava11(byte[] classFile) {
    ByteBuffer.wrap(classFile)
        .putShort(MAJOR_VERSION_OFFSET, (short) ClassFileFormatVersion.RELEASE_11.major());
  }

  private static void write(Path path, Manifest manifest, Map<String, byte[]> classes)
      throws IOException {
    try (var jar = new JarOutputStream(Files.newOutputStream(path), manifest)) {
      for (Map.Entry<String, byte[]> file : classes.entrySet()) {
        jar.putNextEntry(new JarEntry(file.getKey()));
        jar.write(file.getValue());
      }
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
