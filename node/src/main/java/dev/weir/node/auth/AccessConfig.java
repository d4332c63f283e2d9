package dev.weir.node.auth;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings for verifying access tokens.
 *
 * @param keys PEM file with the issuers' public keys; empty disables access tokens
 * @param revoked file of revoked access tokens and certificates, one per line; empty for none
 * @param audience required {@code aud} claim, which excludes tokens issued for other services
 * @param leeway allowed clock skew between the issuer and this node
 * @param longestLife maximum remaining lifetime of a token, which limits the use of a stolen one
 */
public record AccessConfig(
    Optional<Path> keys,
    Optional<Path> revoked,
    String audience,
    Duration leeway,
    Duration longestLife) {}
