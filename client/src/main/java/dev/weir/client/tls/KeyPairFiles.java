package dev.weir.client.tls;

import java.nio.file.Path;

/**
 * The PEM files of a TLS identity.
 *
 * @param certificates the leaf certificate, then any intermediates
 * @param key the leaf's private key
 */
record KeyPairFiles(Path certificates, Path key) {}
