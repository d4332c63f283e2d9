package dev.weir.node.proxy.frontend;

import dev.weir.client.tls.Tls;
import dev.weir.client.tls.TlsPeer;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.auth.DriverTls;
import dev.weir.node.foundation.auth.ServerSecurity;
import dev.weir.node.foundation.eventloops.OptionalTls;
import dev.weir.node.foundation.eventloops.TlsHandshakePool;
import dev.weir.node.foundation.eventloops.TlsPeerWatch;
import dev.weir.node.proxy.protocol.ForwardFrames;
import dev.weir.node.proxy.upstream.Database;
import dev.weir.node.proxy.upstream.UpstreamTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which drivers may use the CQL endpoint. Where drivers can have client certificates, a
 * driver needs one, or a login that the database has checked. It always needs the certificate if
 * the node shows one to the database, because the driver would otherwise act under the node's
 * identity.
 *
 * <p>Only a node's certificate may mark a connection as one that forwards requests. A peer asks for
 * the nodes' authorities by a TLS server name, because the drivers have their own. The endpoint
 * refuses a driver's certificate that the nodes trust too, because it would open the other ports.
 *
 * <p>A node checks none of this if it has neither authentication nor an explicit setting for the
 * endpoint.
 */
public final class DriverAccess {
  private static final Logger log = LoggerFactory.getLogger(DriverAccess.class);
  private static final Logger audit = LoggerFactory.getLogger("dev.weir.audit");
  private static final String PEER_NAME = "hop.weir.invalid";
  private static final AttributeKey<Boolean> DRIVER_AUTHORITIES =
      AttributeKey.valueOf(DriverAccess.class, "driverAuthorities");

  /** A driver's certificate, as the nodes' authorities judge it. */
  private static final AttributeKey<TlsPeer> AS_NODE =
      AttributeKey.valueOf(DriverAccess.class, "asNode");

  private static final int MAX_HELLO_BYTES = 64 * 1024;

  private final ServerSecurity security;
  private final Database database;

  public DriverAccess(ServerSecurity security, Database database) {
    this.security = security;
    this.database = database;
  }

  /** Adds TLS to a new connection, if the node has a certificate. */
  public void encrypt(Channel channel, TlsHandshakePool handshakes) {
    Encryption handler =
        (tls, engine) -> {
          var encryption = new SslHandler(engine, false, handshakes.of(channel));
          TlsPeerWatch.remember(channel, encryption, tls);
          return encryption;
        };
    Optional<DriverTls> drivers = security.endpoint().tls();
    if (drivers.isPresent()) {
      channel.pipeline().addFirst(new TlsChoice(drivers.get(), handler));
    } else {
      // Peers use the node's TLS on a port whose drivers use plaintext.
      security
          .tls()
          .map(tls -> new OptionalTls(() -> handler.apply(tls, tls.welcoming())))
          .ifPresent(choice -> channel.pipeline().addFirst(choice));
    }
  }

  /** Logs why a connection fails, unless its driver has merely gone. */
  public static void logFailure(Channel channel, Throwable cause) {
    if (cause.getCause() instanceof NotSslRecordException) {
      // The exception's message contains the received bytes, which may be credentials.
      audit.info("{} connected to the CQL endpoint without TLS", channel.remoteAddress());
    } else if (cause.getCause() instanceof SSLException failure) {
      audit.info(
          "{} failed TLS at the CQL endpoint: {}", channel.remoteAddress(), failure.getMessage());
    } else if (!(cause instanceof IOException)) {
      log.error("closing the CQL connection of {}", channel.remoteAddress(), cause);
    }
  }

  /** The TLS of this node's connections to peers; empty for plaintext. */
  public Optional<UpstreamTls> towardsPeers() {
    return security.tls().map(PeerTls::new);
  }

  /**
   * Returns why a connection that has finished its handshake may not be used, if there is a reason.
   */
  public Optional<String> refusal(Channel channel, DriverSession session) {
    boolean open = security.authenticator().isOpen() && !security.endpoint().isExplicit();
    if (session.refusal().isPresent() || open) {
      return session.refusal();
    }
    Optional<TlsPeer> peer = TlsPeerWatch.peerOf(channel);
    Optional<X509Certificate> certificate = peer.map(TlsPeer::certificate);
    boolean trustsNodes = !channel.hasAttr(DRIVER_AUTHORITIES);
    if (session.isPeer() && !(trustsNodes && certificate.isPresent())) {
      return Optional.of(
          "the option %s needs a node's certificate".formatted(ForwardFrames.OPTION));
    }
    if (certificate.isPresent()) {
      try {
        security.authenticator().authenticate(Payload.EMPTY, certificate);
        return peer.flatMap(TlsPeer::distrust)
            .or(() -> trustsNodes ? Optional.empty() : nodeRights(channel));
      } catch (WeirException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
    String advice =
        security.endpoint().checksCertificates()
            ? ""
            : "; the node needs cql.tls.authorities to check one";
    if (database.showsCertificate()) {
      return Optional.of(
          "a client certificate is required, because database.tls.certificate is set" + advice);
    }
    return session.hasLogin() || !security.endpoint().demandsIdentity()
        ? Optional.empty()
        : Optional.of(
            "a client certificate is required, because the database asks for no login" + advice);
  }

  /**
   * The start compares the two sets of authorities. But a reload can change either, and a driver's
   * chain can lead to the nodes' root through certificates that neither file holds.
   */
  private Optional<String> nodeRights(Channel channel) {
    SslHandler encryption = channel.pipeline().get(SslHandler.class);
    if (encryption != null && !channel.hasAttr(AS_NODE)) {
      security
          .tls()
          .filter(Tls::hasAuthorities)
          .flatMap(ofNode -> ofNode.peerOf(encryption.engine().getSession(), false))
          .ifPresent(asNode -> channel.attr(AS_NODE).set(asNode));
    }
    return channel.hasAttr(AS_NODE) && channel.attr(AS_NODE).get().distrust().isEmpty()
        ? Optional.of("the certificate has a node's rights; give drivers a separate root")
        : Optional.empty();
  }

  /** Makes a connection's TLS handler from an engine of {@code tls}. */
  private interface Encryption {
    SslHandler apply(Tls tls, SSLEngine engine);
  }

  private record PeerTls(Tls tls) implements UpstreamTls {

    @Override
    public SSLEngine engine(InetSocketAddress peer) {
      SSLEngine engine = tls.context().createSSLEngine(peer.getHostString(), peer.getPort());
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(PEER_NAME)));
      // No certificate has that name, so the JDK checks the peer's host.
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      engine.setSSLParameters(parameters);
      return engine;
    }

    @Override
    public void watch(Channel channel, SslHandler handler, Consumer<String> onDistrust) {
      TlsPeerWatch.start(channel, handler, tls, onDistrust);
    }
  }

  /**
   * Picks the node's or the drivers' TLS by the server name. The connection's own timer bounds the
   * wait for it.
   */
  private final class TlsChoice extends AbstractSniHandler<SslHandler> {
    private final DriverTls drivers;
    private final Encryption handler;

    TlsChoice(DriverTls drivers, Encryption handler) {
      super(MAX_HELLO_BYTES, 0);
      this.drivers = drivers;
      this.handler = handler;
    }

    @Override
    protected Future<SslHandler> lookup(ChannelHandlerContext context, @Nullable String name) {
      Optional<Tls> ofNode = security.tls().filter(_ -> PEER_NAME.equals(name));
      if (ofNode.isEmpty()) {
        context.channel().attr(DRIVER_AUTHORITIES).set(true);
      }
      return context
          .executor()
          .newSucceededFuture(
              handler.apply(
                  ofNode.orElseGet(drivers::tls),
                  ofNode.map(Tls::welcoming).orElseGet(drivers::engine)));
    }

    @Override
    protected void onLookupComplete(
        ChannelHandlerContext context, @Nullable String name, Future<SslHandler> chosen) {
      context.pipeline().replace(this, "tls", chosen.getNow());
    }
  }
}
