package dev.weir.topology;

import java.util.regex.Pattern;

/**
 * A site with its own replicas; a data centre in Cassandra and ScyllaDB.
 *
 * @param name up to 32 lower-case letters, digits and hyphens, starting with a letter
 */
public record Region(String name) implements Comparable<Region> {

  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");

  public Region {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "region '%s': use up to 32 lower-case letters, digits and hyphens, a letter first"
              .formatted(name));
    }
  }

  @Override
  public int compareTo(Region other) {
    return name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return name;
  }
}
