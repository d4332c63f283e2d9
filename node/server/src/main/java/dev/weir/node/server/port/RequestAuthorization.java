package dev.weir.node.server.port;

import dev.weir.client.protocol.Query;
import dev.weir.client.tls.TlsPeer;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.auth.AuthenticatedClient;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.auth.Permissions;
import dev.weir.node.foundation.auth.Role;
import dev.weir.node.foundation.eventloops.TlsPeerWatch;
import io.netty.channel.Channel;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes each request of one connection before it is processed. The first denial after each
 * authentication is logged to {@code dev.weir.audit}. Event loop only.
 */
final class RequestAuthorization {

  private static final Logger audit = LoggerFactory.getLogger("dev.weir.audit");

  private final ClientAuthenticator authenticator;
  private final Channel channel;
  private Payload credentials = Payload.EMPTY;
  private Optional<TlsPeer> peer = Optional.empty();
  private Optional<AuthenticatedClient> principal = Optional.empty();
  private boolean audited;

  /** Refuses the requests behind a refused one alike, so that a client resends all or none. */
  private ErrorCode lastRefusal = ErrorCode.UNAUTHENTICATED;

  RequestAuthorization(ClientAuthenticator authenticator, Channel channel) {
    this.authenticator = authenticator;
    this.channel = channel;
  }

  /**
   * Checks that the client may send this. New credentials are verified and replace the old ones.
   *
   * @throws WeirException UNAUTHENTICATED, FORBIDDEN; DRAINING if the client must reconnect
   */
  void require(Query query) {
    if (authenticator.isOpen()) {
      return;
    }
    switch (query) {
      case Query.Hello hello -> {
        peer = TlsPeerWatch.peerOf(channel);
        authenticate(hello.credentials());
      }
      case Query.Authenticate renewed -> authenticate(renewed.credentials());
      case Query.Ask ask -> require(ask, permissions -> permissions.missingFor(ask.request()));
      case Query.Traced traced -> require(traced.ask());
      case Query.NameMessage _,
          Query.LeaseWorker _,
          Query.LeaseEighth _,
          Query.ReturnWorker _,
          Query.ReturnEighth _ ->
          require(query, permissions -> permissions.missingFor(Role.WRITE));
      // Nodes have every role. Applications must not lease the worker numbers reserved for nodes.
      case Query.LeaseForNode _ ->
          require(query, permissions -> permissions.missingFor(Role.ADMIN));
      case Query.Ping _, Query.FollowTable _ -> require(query, permissions -> Optional.empty());
    }
  }

  /** The authenticated subject; empty if there is none. */
  String subject() {
    return principal.map(AuthenticatedClient::subject).orElse("");
  }

  private void require(Query query, Function<Permissions, Optional<String>> missing) {
    Optional<String> what = missing.apply(current().permissions());
    if (what.isPresent()) {
      throw forbidden(query, what.get());
    }
  }

  private void authenticate(Payload shown) {
    try {
      AuthenticatedClient client = authenticator.authenticate(shown, certificate());
      requireTrust(principal.isEmpty() ? ErrorCode.UNAUTHENTICATED : ErrorCode.DRAINING);
      principal = Optional.of(client);
      credentials = shown;
      audited = false;
    } catch (WeirException e) {
      audit.info("{} failed to authenticate: {}", channel.remoteAddress(), e.getMessage());
      throw e;
    }
  }

  private AuthenticatedClient current() {
    AuthenticatedClient last =
        principal.orElseThrow(
            () -> new WeirException(lastRefusal, "authenticate with new credentials"));
    AuthenticatedClient now;
    try {
      now = authenticator.revalidate(last, credentials, certificate());
    } catch (WeirException e) {
      // Avoids verifying the refused credentials again for each request.
      principal = Optional.empty();
      lastRefusal = e.code();
      audit.info(
          "{} ({}) is no longer authenticated: {}",
          channel.remoteAddress(),
          last.subject(),
          e.getMessage());
      throw e;
    }
    principal = Optional.of(now);
    // After a rotation the client has a new secret, and needs only a new connection.
    requireTrust(ErrorCode.DRAINING);
    return now;
  }

  private void requireTrust(ErrorCode otherwise) {
    Optional<String> distrust = peer.flatMap(TlsPeer::distrust);
    if (distrust.isPresent()) {
      throw new WeirException(otherwise, distrust.get());
    }
  }

  private WeirException forbidden(Query query, String missing) {
    String message = "'%s' lacks %s".formatted(subject(), missing);
    // Read-only clients also request a worker lease automatically.
    if (!audited && !(query instanceof Query.LeaseWorker || query instanceof Query.LeaseEighth)) {
      audited = true;
      audit.info("{} was denied a request: {}", channel.remoteAddress(), message);
    }
    return new WeirException(ErrorCode.FORBIDDEN, message);
  }

  /** The client certificate that TLS has verified. */
  private Optional<X509Certificate> certificate() {
    return peer.map(TlsPeer::certificate);
  }
}
