package dev.weir.node.auth;

/**
 * The result of a successful authentication.
 *
 * @param subject the client's identity, for the audit log
 * @param untilMillis expiry, in Unix milliseconds
 * @param edition version of the {@link Judgement} that accepted the client
 */
public record Pass(String subject, Rights rights, long untilMillis, int edition) {}
