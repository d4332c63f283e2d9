package dev.weir.node.embedded;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Describes an embedded database: its Cassandra nodes (members) and its data directory.
 *
 * @param clusterName stored with the data; Cassandra refuses to restart under another name
 * @param members 1 to {@link #MAX_MEMBERS}, all of them seeds. A restart must list the same members
 *     in the same order.
 * @param directory gets one directory per member: {@code <name>/data}, {@code conf}, {@code logs}
 * @param tuning sizes and limits
 */
public record DatabaseSpec(
    String clusterName, List<CassandraMember> members, Path directory, DatabaseTuning tuning) {
  /** More members take too long to start on one machine. */
  public static final int MAX_MEMBERS = 16;

  public DatabaseSpec {
    if (!clusterName.matches("[A-Za-z0-9_ -]{1,64}")) {
      throw new IllegalArgumentException(
          "a cluster name is 1 to 64 letters, digits, blanks, - and _; got '" + clusterName + "'");
    }
    members = List.copyOf(members);
    if (members.isEmpty() || members.size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(
          "a database has 1 to %d members; got %d".formatted(MAX_MEMBERS, members.size()));
    }
    requireDistinct(members);
    directory = directory.toAbsolutePath().normalize();
  }

  /** A database with the default tuning. */
  public DatabaseSpec(String clusterName, List<CassandraMember> members, Path directory) {
    this(clusterName, members, directory, DatabaseTuning.DEFAULT);
  }

  public DatabaseSpec with(DatabaseTuning other) {
    return new DatabaseSpec(clusterName, members, directory, other);
  }

  private static void requireDistinct(List<CassandraMember> members) {
    Set<String> names = new HashSet<>();
    Set<String> sockets = new HashSet<>();
    for (CassandraMember member : members) {
      if (!names.add(member.name())) {
        throw new IllegalArgumentException("two members are called '" + member.name() + "'");
      }
      for (int port : new int[] {member.cqlPort(), member.storagePort()}) {
        if (!sockets.add(member.address() + ":" + port)) {
          throw new IllegalArgumentException(
              "member '%s' uses %s:%d, which is already assigned"
                  .formatted(member.name(), member.address(), port));
        }
      }
    }
  }
}
