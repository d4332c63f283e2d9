package dev.weir.node.foundation.requests;

import dev.weir.node.foundation.text.ControlCharacters;

/**
 * The process at the other end of a connection. Its connections have equal identities. Each part is
 * one line of at most {@value #MAX_PART} characters.
 *
 * @param name the name that the caller gives when it connects, which nothing verifies; a peer sends
 *     its node id
 * @param subject the subject of the access token or certificate, or a CQL driver's login; empty
 *     without authentication
 * @param host the address, without the port
 */
public record CallerIdentity(String name, String subject, String host) {

  /** The maximum length of {@link #label}. */
  public static final int MAX_LABEL = 200;

  private static final int MAX_PART = 64;

  public CallerIdentity {
    name = ControlCharacters.escape(name, MAX_PART);
    subject = ControlCharacters.escape(subject, MAX_PART);
    host = ControlCharacters.escape(host, MAX_PART);
  }

  /** The identity for operators, such as {@code shop (svc-shop) at 10.0.0.5}. */
  public String label() {
    return (name.isEmpty() ? "unnamed" : name)
        + (subject.isEmpty() ? "" : " (" + subject + ")")
        + " at "
        + host;
  }

  /** A connection that knows its caller. */
  public interface Source {
    /** Any thread may call. */
    CallerIdentity caller();
  }
}
