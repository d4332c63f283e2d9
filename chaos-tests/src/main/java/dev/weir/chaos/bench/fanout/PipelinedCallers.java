package dev.weir.chaos.bench.fanout;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Connections that read only the ids of each answer and send those requests again. */
final class PipelinedCallers implements Callers {

  private static final Duration CLOSING = Duration.ofSeconds(2);

  private final Dialect dialect;
  private final int depth;
  private final ByteBuf[] requests;
  private final LongAdder answers = new LongAdder();
  private final AtomicInteger leastBytes = new AtomicInteger(Integer.MAX_VALUE);
  private final EventLoopGroup loops = Serving.loops(1);

  PipelinedCallers(int port, Dialect dialect, int connections, int depth) {
    this.dialect = dialect;
    this.depth = depth;
    this.requests = new ByteBuf[depth + 1];
    for (int id = 0; id <= depth; id++) {
      requests[id] = Unpooled.unreleasableBuffer(dialect.request(Math.max(1, id)));
    }
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loops)
            .channel(Serving.socket())
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(dialect.cutter(), new Caller());
                  }
                });
    for (int i = 0; i < connections; i++) {
      bootstrap.connect("127.0.0.1", port).syncUninterruptibly();
    }
  }

  @Override
  public long answers() {
    return answers.sum();
  }

  /** Returns the size of the smallest answer. An error response is smaller than a page. */
  int leastBytes() {
    return leastBytes.get();
  }

  @Override
  public void close() {
    loops.shutdownGracefully(0, CLOSING.toNanos(), TimeUnit.NANOSECONDS).syncUninterruptibly();
  }

  private final class Caller extends ChannelInboundHandlerAdapter {

    private boolean greeted;
    private int next = 1;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      var _ = context.writeAndFlush(dialect.greeting());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf answer = (ByteBuf) message;
      if (greeted) {
        if (!dialect.isDitto(answer) && answer.readableBytes() < leastBytes.get()) {
          leastBytes.set(answer.readableBytes());
        }
        long[] ids = dialect.idsOf(answer);
        answers.add(ids.length);
        for (long id : ids) {
          ask(context, id);
        }
      } else {
        greeted = true;
        while (next <= depth) {
          ask(context, next++);
        }
      }
      answer.release();
    }

    private void ask(ChannelHandlerContext context, long id) {
      var _ = context.write(requests[(int) id].duplicate(), context.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }
  }
}
