package dev.weir.node.cql.mirror;

import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.AuthResponse;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.Startup;
import dev.weir.messages.Ticker;
import dev.weir.node.cql.protocol.BodyReader;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.upstream.DatabaseConnector;
import dev.weir.node.cql.upstream.Upstream;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The links to one target: one for each event loop, protocol version and copied keyspace that is in
 * use. Thread-safe.
 */
final class TargetLinks {
  private record Key(EventLoop loop, int version, String keyspace) {}

  private final DatabaseConnector connector;
  private final Optional<ByteBuffer> saslToken;
  private final Ticker ticker;
  private final Map<Key, TargetLink> links = new ConcurrentHashMap<>();
  private volatile boolean closed;

  TargetLinks(DatabaseConnector connector, Optional<ByteBuffer> saslToken, Ticker ticker) {
    this.connector = connector;
    this.saslToken = saslToken;
    this.ticker = ticker;
  }

  /** Call this on {@code loop}. */
  TargetLink get(EventLoop loop, int version, String keyspace) {
    TargetLink link =
        links.computeIfAbsent(
            new Key(loop, version, keyspace),
            _ -> new TargetLink(connector, loop, handshake(version, keyspace), ticker));
    if (closed) {
      link.close();
    }
    return link;
  }

  private List<Upstream.HandshakeStep> handshake(int version, String keyspace) {
    List<Upstream.HandshakeStep> steps = new ArrayList<>();
    steps.add(
        step(version, new Startup(), saslToken.isPresent() ? Opcode.AUTHENTICATE : Opcode.READY));
    // Encoding overwrites the token with zeros.
    saslToken
        .map(token -> new AuthResponse(ByteBuffer.wrap(BodyReader.bytesOf(token))))
        .ifPresent(login -> steps.add(step(version, login, Opcode.AUTH_SUCCESS)));
    steps.add(step(version, new Query("USE \"%s\"".formatted(keyspace)), Opcode.RESULT));
    return steps;
  }

  private static Upstream.HandshakeStep step(int version, Message request, int answerOpcode) {
    return new Upstream.HandshakeStep(MessageCodec.encode(version, request), answerOpcode);
  }

  /** Fails all requests, also later ones. */
  void close() {
    closed = true;
    links.forEach((key, link) -> {
      if (!key.loop().isShuttingDown()) {
        key.loop().execute(link::close);
      }
    });
  }
}
