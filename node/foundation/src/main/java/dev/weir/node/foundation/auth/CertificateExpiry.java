package dev.weir.node.foundation.auth;

import java.time.Instant;

/**
 * The end of a certificate chain's validity.
 *
 * @param key the setting that names its file
 * @param isReloaded false if a new file needs a restart
 */
public record CertificateExpiry(String key, Instant at, boolean isReloaded) {}
