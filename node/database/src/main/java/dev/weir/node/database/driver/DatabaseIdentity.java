package dev.weir.node.database.driver;

import dev.weir.node.foundation.text.ControlCharacters;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What a Weir node tells the others about its database, so that they forward statements only to
 * nodes with the same one. An unknown part differs from nothing, because a node that has not
 * reached its database knows only the data centre.
 *
 * @param clusterName meaningless without {@code hosts}
 * @param datacenter the one that the node serves; empty if unknown
 * @param hosts the lowest hashes of each data centre's host ids; empty if unknown. Two views of one
 *     cluster share some of them, even while database nodes come and go
 */
public record DatabaseIdentity(String clusterName, String datacenter, List<Long> hosts) {

  public static final DatabaseIdentity UNKNOWN = new DatabaseIdentity("", "", List.of());

  private static final int MAX_HOSTS = 16;
  private static final int MAX_NAME = 255;

  public DatabaseIdentity {
    clusterName = clusterName.substring(0, Math.min(clusterName.length(), MAX_NAME));
    hosts = hosts.stream().sorted().limit(MAX_HOSTS).toList();
  }

  /**
   * Takes equally many hosts of each data centre. If all were of the local one, the other regions
   * would look foreign once an operator removes that data centre for a rebuild.
   *
   * @param hosts the host ids of each data centre
   */
  public static DatabaseIdentity of(
      String clusterName, String datacenter, Collection<List<UUID>> hosts) {
    int each = Math.max(1, MAX_HOSTS / Math.max(1, hosts.size()));
    return new DatabaseIdentity(
        clusterName,
        datacenter,
        hosts.stream()
            .flatMap(ids -> ids.stream().map(DatabaseIdentity::hash).sorted().limit(each))
            .toList());
  }

  private static long hash(UUID host) {
    return host.getMostSignificantBits() ^ host.getLeastSignificantBits();
  }

  /** Describes what {@code other} serves, if that is another cluster or another data centre. */
  public Optional<String> difference(DatabaseIdentity other) {
    return clusterDifference(other).or(() -> datacenterDifference(other));
  }

  /** Describes what {@code other} serves, if that is another cluster. */
  public Optional<String> clusterDifference(DatabaseIdentity other) {
    if (hosts.isEmpty() || other.hosts.isEmpty()) {
      return Optional.empty();
    }
    if (!clusterName.equals(other.clusterName)) {
      return printable(
          "the cluster '%s' instead of '%s'".formatted(other.clusterName, clusterName));
    }
    return Collections.disjoint(hosts, other.hosts)
        ? printable("another cluster with the name '%s'".formatted(clusterName))
        : Optional.empty();
  }

  private Optional<String> datacenterDifference(DatabaseIdentity other) {
    return datacenter.isEmpty() || other.datacenter.isEmpty() || datacenter.equals(other.datacenter)
        ? Optional.empty()
        : printable("the data centre '%s' instead of '%s'".formatted(other.datacenter, datacenter));
  }

  private static Optional<String> printable(String text) {
    return Optional.of(ControlCharacters.escape(text));
  }

  public void writeTo(DataOutput out) throws IOException {
    out.writeUTF(clusterName);
    out.writeUTF(datacenter);
    out.writeByte(hosts.size());
    for (long host : hosts) {
      out.writeLong(host);
    }
  }

  public static DatabaseIdentity readFrom(DataInput in) throws IOException {
    String clusterName = in.readUTF();
    String datacenter = in.readUTF();
    List<Long> hosts = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      hosts.add(in.readLong());
    }
    return new DatabaseIdentity(clusterName, datacenter, hosts);
  }
}
