package dev.weir.node.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads from Linux's {@code /proc} on which ports a process receives. */
final class ListeningPorts {

  private static final String LISTEN = "0A";

  /** The state of a UDP socket that takes datagrams from any host. */
  private static final String UNCONNECTED = "07";

  private ListeningPorts() {}

  static Set<Integer> of(Process process) throws IOException {
    Path own = Path.of("/proc", Long.toString(process.pid()));
    Set<String> open = openFiles(own);
    Set<Integer> ports = new TreeSet<>();
    for (String table : List.of("tcp", "tcp6", "udp", "udp6")) {
      Path file = own.resolve("net").resolve(table);
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        String[] columns = line.strip().split("\\s+");
        if (columns[3].equals(table.startsWith("tcp") ? LISTEN : UNCONNECTED)
            && open.contains("socket:[" + columns[9] + "]")) {
          ports.add(Integer.parseInt(columns[1].replaceFirst(".*:", ""), 16));
        }
      }
    }
    return ports;
  }

  private static Set<String> openFiles(Path process) throws IOException {
    Set<String> targets = new HashSet<>();
    try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
      for (Path each : descriptors.toList()) {
        try {
          targets.add(Files.readSymbolicLink(each).toString());
        } catch (NoSuchFileException _) {
          // The process has closed it meanwhile.
        }
      }
    }
    return targets;
  }
}
