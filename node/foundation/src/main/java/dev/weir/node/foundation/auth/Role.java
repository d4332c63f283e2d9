package dev.weir.node.foundation.auth;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A kind of operation that an access token can allow. */
public enum Role {
  /** Reads messages. */
  READ,
  /** Appends, edits and deletes messages. */
  WRITE,
  /** Reads the node's status on the admin port, with a digest in place of each partition key. */
  OBSERVE,
  /** Reads everything on the admin port, keys included, and changes nothing. */
  INSPECT,
  /** Has full access to the admin port, including changes to nodes and regions. */
  ADMIN;

  /** The role's name in access tokens and on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether this role allows everything that {@code other} allows. */
  boolean includes(Role other) {
    return this == other
        || (this == ADMIN && other == INSPECT)
        || ((this == ADMIN || this == INSPECT) && other == OBSERVE);
  }

  /** Looks up a role by its {@link #word}. */
  public static Optional<Role> of(String word) {
    return Arrays.stream(values()).filter(role -> role.word().equals(word)).findFirst();
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(Role::word).toList();
  }
}
