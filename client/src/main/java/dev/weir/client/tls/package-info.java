/**
 * TLS certificates and keys, loaded from files and reloaded when these change.
 *
 * <p>Start at {@link dev.weir.client.tls.Tls}. Clients and nodes share this code. Everything is
 * thread-safe; methods that read files say that they block.
 */
@NullMarked
package dev.weir.client.tls;

import org.jspecify.annotations.NullMarked;
