package dev.weir.node.foundation.eventloops;

import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/** The Netty transport: epoll where available, otherwise NIO. */
public enum Transport {
  EPOLL(EpollServerSocketChannel.class, EpollSocketChannel.class),
  NIO(NioServerSocketChannel.class, NioSocketChannel.class);

  private final Class<? extends ServerChannel> listener;
  private final Class<? extends Channel> caller;

  Transport(Class<? extends ServerChannel> listener, Class<? extends Channel> caller) {
    this.listener = listener;
    this.caller = caller;
  }

  static Transport best() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  /** The channel class for listening sockets. */
  public Class<? extends ServerChannel> listener() {
    return listener;
  }

  /** The channel class for outgoing connections. */
  public Class<? extends Channel> caller() {
    return caller;
  }

  IoHandlerFactory handlers() {
    return this == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }
}
