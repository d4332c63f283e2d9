package dev.weir.node.route;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.topology.ChannelId;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Counts the reads that pass, channel by channel. */
public final class ReadCounting implements RequestHandler {

  private final RequestHandler next;
  private final Consumer<ChannelId> reads;
  private final BiPredicate<Request<?>, Call> counts;

  /**
   * A room before {@code next}.
   *
   * @param reads told of each read's channel; must be quick
   * @param counts which reads to count
   */
  public ReadCounting(
      RequestHandler next, Consumer<ChannelId> reads, BiPredicate<Request<?>, Call> counts) {
    this.next = next;
    this.reads = reads;
    this.counts = counts;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    if (request.isRead() && counts.test(request, call)) {
      request.routingKey().ifPresent(reads);
    }
    return next.handle(request, call);
  }
}
