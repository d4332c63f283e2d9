/**
 * Authentication and authorization. Access tokens and certificates are verified in this process,
 * without network calls.
 *
 * <p>Start at {@link dev.weir.node.foundation.auth.ClientAuthenticator}. In this package "token"
 * means an access token; elsewhere it means a session token. Thread-safe; methods that read files
 * say so.
 */
@NullMarked
package dev.weir.node.foundation.auth;

import org.jspecify.annotations.NullMarked;
