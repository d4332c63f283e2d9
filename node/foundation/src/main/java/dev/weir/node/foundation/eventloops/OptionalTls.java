package dev.weir.node.foundation.eventloops;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;

/** Lets a port serve both TLS and plaintext. A connection's first byte decides. */
public final class OptionalTls extends ByteToMessageDecoder {

  /** The first byte of a TLS connection. Neither CQL nor HTTP starts with it. */
  private static final byte TLS_HANDSHAKE = 22;

  private final Supplier<SslHandler> encryption;

  public OptionalTls(Supplier<SslHandler> encryption) {
    this.encryption = encryption;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    if (bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
      context.pipeline().replace(this, "tls", encryption.get());
    } else {
      context.pipeline().remove(this);
    }
  }
}
