package dev.weir.node.foundation.eventloops;

import dev.weir.client.tls.Tls;
import dev.weir.client.tls.TlsPeer;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;

/** Notices when the certificate at the other end of a TLS connection loses its trust. */
public final class TlsPeerWatch {

  /** A connection outlives its peer's trust by this long at most. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final AttributeKey<TlsPeer> PEER =
      AttributeKey.valueOf(TlsPeerWatch.class, "peer");

  private TlsPeerWatch() {}

  /**
   * Watches a connection from the end of its handshake, if the peer shows a certificate.
   *
   * @param tls has made the handler's engine
   * @param onDistrust gets the reason on the event loop, at each check until the connection closes
   */
  public static void start(
      Channel channel, SslHandler handler, Tls tls, Consumer<String> onDistrust) {
    afterHandshake(channel, handler, tls, peer -> watch(channel, peer, onDistrust));
  }

  /** Only provides {@link #peerOf}, for a connection that has periodic checks of its own. */
  public static void remember(Channel channel, SslHandler handler, Tls tls) {
    afterHandshake(channel, handler, tls, _ -> {});
  }

  private static void afterHandshake(
      Channel channel, SslHandler handler, Tls tls, Consumer<TlsPeer> then) {
    SSLEngine engine = handler.engine();
    handler
        .handshakeFuture()
        .addListener(handshake -> {
          if (handshake.isSuccess()) {
            tls.peerOf(engine.getSession(), engine.getUseClientMode())
                .ifPresent(peer -> {
                  channel.attr(PEER).set(peer);
                  then.accept(peer);
                });
          }
        });
  }

  private static void watch(Channel channel, TlsPeer peer, Consumer<String> onDistrust) {
    PeriodicTask checks =
        PeriodicTask.schedule(
            channel.eventLoop(), INTERVAL, INTERVAL, () -> peer.distrust().ifPresent(onDistrust));
    channel.closeFuture().addListener(_ -> checks.close());
  }

  /** Returns a connection's peer; empty if it has shown no certificate. */
  public static Optional<TlsPeer> peerOf(Channel channel) {
    return Optional.ofNullable(channel.attr(PEER).get());
  }
}
