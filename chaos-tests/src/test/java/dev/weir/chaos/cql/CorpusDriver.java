package dev.weir.chaos.cql;

import dev.weir.chaos.cluster.JavaCommand;
import dev.weir.chaos.cql.CorpusRunner.Transcript;
import dev.weir.topology.NodeAddress;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The drivers that run the corpus. */
enum CorpusDriver {
  APACHE_JAVA,
  SCYLLA_JAVA,
  NODE_JS,
  PYTHON;

  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** Runs the steps in a new process. With version 0, the driver negotiates the protocol. */
  Transcript run(Path steps, NodeAddress contact, int version)
      throws IOException, InterruptedException {
    try (DriverProcess process =
        start(
            steps.toString(),
            contact.host(),
            String.valueOf(contact.port()),
            String.valueOf(version))) {
      return CorpusStep.JSON.readValue(process.finish().getLast(), Transcript.class);
    }
  }

  private DriverProcess start(String... arguments) throws IOException, InterruptedException {
    return switch (this) {
      case APACHE_JAVA -> java(apacheClassPath(), arguments);
      case SCYLLA_JAVA -> java(CLASS_PATH, arguments);
      case NODE_JS -> DriverProcess.node(DriverProcess.resource("corpus.js"), arguments);
      case PYTHON -> DriverProcess.python(DriverProcess.resource("corpus.py"), arguments);
    };
  }

  private static DriverProcess java(String classPath, String... arguments) throws IOException {
    List<String> flags = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    return new DriverProcess(
        new ProcessBuilder(
            JavaCommand.of(flags, classPath, CorpusRunner.class.getName(), List.of(arguments))));
  }

  /** Replaces ScyllaDB's driver, which has the same class names. {@code -Plong} copies the jars. */
  private static String apacheClassPath() {
    return Stream.concat(
            Stream.of(DriverProcess.HOME + "/chaos-tests/target/apache-driver/*"),
            Stream.of(CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> !entry.matches(".*/(java-driver|native-protocol)-[^/]*\\.jar")))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
