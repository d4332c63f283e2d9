package dev.weir.chaos.cluster;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.database.CacheFile;
import dev.weir.node.database.WorkDirectories;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How nodes are started as processes of this machine: with this JVM, from the jars that this
 * process runs from, and with an ahead-of-time cache of their classes if one was trained, which
 * halves their start.
 */
final class NodeJava {

  private static final String JARS = ".jar";

  private final List<String> jvm;
  private final String classPath;
  private final boolean onlyJars;

  /**
   * Nodes with these options of the JVM.
   *
   * @param jvm a cache is only good for those that it was trained with
   * @param instead folders of classes that take the place of this process's
   */
  NodeJava(List<String> jvm, List<Path> instead) {
    this.jvm = List.copyOf(jvm);
    String own = System.getProperty("java.class.path");
    List<String> jars =
        Arrays.stream(own.split(File.pathSeparator)).filter(each -> each.endsWith(JARS)).toList();
    // Folders of classes, as in tests, do without a cache; nodes need none of the tests'.
    boolean isBuilt =
        jars.stream()
            .anyMatch(jar -> Path.of(jar).getFileName().toString().startsWith("weir-node-"));
    onlyJars = isBuilt && instead.isEmpty();
    classPath =
        Stream.concat(
                instead.stream().map(Path::toString),
                Stream.of(isBuilt ? String.join(File.pathSeparator, jars) : own))
            .collect(Collectors.joining(File.pathSeparator));
  }

  /** Nodes that run the classes of this process. */
  NodeJava(List<String> jvm) {
    this(jvm, List.of());
  }

  /**
   * The command that starts a node, with the cache if there is one.
   *
   * @param more flags of the JVM, of this node alone
   */
  List<String> command(List<String> arguments, List<String> more) {
    Path cache = cache();
    List<String> flags = new ArrayList<>(more);
    if (onlyJars && Files.exists(cache)) {
      flags.add("-XX:AOTCache=" + cache);
    }
    return java(flags, arguments);
  }

  /** The same without more flags. */
  List<String> command(List<String> arguments) {
    return command(arguments, List.of());
  }

  /** The command of a node that trains a cache, which is at {@code output} when it has ended. */
  List<String> training(Path output, List<String> arguments) {
    return java(List.of("-XX:AOTCacheOutput=" + output), arguments);
  }

  /** Whether a cache can be trained and was not. */
  boolean isUntrained() {
    return onlyJars && new CacheFile(cache()).needsTraining(InstantSource.system());
  }

  private List<String> java(List<String> more, List<String> arguments) {
    List<String> flags = new ArrayList<>(jvm);
    flags.addAll(more);
    flags.add("-Dweir.home=" + System.getProperty("weir.home", "."));
    List<String> all = new ArrayList<>(List.of("node", "--until-input-ends"));
    all.addAll(arguments);
    return JavaCommand.of(flags, classPath, JavaCommand.WEIR, all);
  }

  /** Where the cache of these jars, options and this JVM is, or would be. */
  Path cache() {
    return WorkDirectories.writable(
            Path.of(System.getProperty("weir.home", "."), "chaos-tests", "target", "start-up"))
        .resolve("node-" + key() + ".aot");
  }

  private String key() {
    String inputs =
        Arrays.stream(classPath.split(File.pathSeparator))
            .map(NodeJava::stamp)
            .collect(Collectors.joining("\n", System.getProperty("java.vm.version") + jvm, ""));
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(inputs.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  private static String stamp(String jar) {
    try {
      Path path = Path.of(jar);
      return "%s %d %s".formatted(jar, Files.size(path), Files.getLastModifiedTime(path));
    } catch (IOException e) {
      throw new WeirException(ErrorCode.FILE_UNREADABLE, "cannot read " + jar, e);
    }
  }
}
