package dev.weir.node.foundation.auth;

/**
 * The result of a successful authentication.
 *
 * @param subject the client's identity, for the audit log
 * @param untilMillis expiry, in Unix milliseconds
 * @param version version of the {@link AuthPolicy} that accepted the client
 */
public record AuthenticatedClient(
    String subject, Permissions permissions, long untilMillis, int version) {}
