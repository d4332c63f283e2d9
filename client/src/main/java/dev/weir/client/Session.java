package dev.weir.client;

import dev.weir.messages.Answer;
import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.Call;
import dev.weir.messages.Degraded;
import dev.weir.messages.History;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Tokens;
import dev.weir.topology.ChannelId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One user's consistent view of the messages. The session keeps a few session tokens, which mark
 * how recent its responses were, and sends them with later reads. Create one with {@link
 * WeirClient#session()}.
 *
 * <pre>{@code
 * Session session = weir.session();
 * MessageId id = session.channel(42).append(author, "hello");
 * Page page = session.channel(42).latest(50);
 * String carried = session.token();
 * }</pre>
 *
 * <p>Per channel, {@link ReadLevel#SESSION} reads that start after a response has arrived have two
 * guarantees:
 *
 * <ul>
 *   <li>Read your writes: they reflect every {@code append}, {@code edit} and {@code delete}
 *       acknowledged to the session.
 *   <li>Monotonic reads: they show what an earlier read showed, or a newer state.
 * </ul>
 *
 * <p>Both hold on every node, during ownership changes, and in sessions resumed from {@link
 * #token}.
 *
 * <p>A failed write may or may not have been applied. {@link ReadLevel#EVENTUAL} reads get neither
 * guarantee. Later reads may miss what they showed, because one replica can be ahead of the others.
 * {@link ReadLevel#STRONG} reads see every acknowledged write of any session, or fail.
 *
 * <p>Each region has its own replicas. After a session moves to another region, an answer may lack
 * recent writes of the first one. Its receipt is then marked {@link Degraded}; see {@link
 * #whenDegraded}.
 *
 * <p>Thread-safe; requests may overlap. A session needs no closing and uses bounded memory. Users
 * who share a session see each other's writes, but fewer of their reads are coalesced.
 */
public final class Session implements RequestHandler {

  private final WeirClient client;
  private final SessionTokenStore seen;
  private volatile Consumer<Degraded> whenDegraded = degraded -> {};

  Session(WeirClient client, SessionTokenStore seen) {
    this.client = client;
    this.seen = seen;
  }

  /** Returns a handle for one channel in this session. */
  public Channel channel(ChannelId id) {
    return new Channel(client, this, id);
  }

  /** Returns a handle for one channel in this session. */
  public Channel channel(long id) {
    return channel(new ChannelId(id));
  }

  /**
   * Serializes the session for a URL, header or cookie, in at most 376 characters. {@link
   * WeirClient#session(String)} resumes it in any process, where its tokens apply to all channels.
   *
   * <p>The string holds no secret and is not signed. Accept it only from trusted sources. A forged
   * one can make nodes serve stale coalesced reads to others, for as long as the allowed clock
   * drift.
   */
  public String token() {
    return seen.serialize(client.clock()).toString();
  }

  /**
   * Sets the listener for degraded answers, replacing the previous one. It runs before the answer
   * is returned, on the waiting thread or on {@link ClientConfig#callbacks}. Its exceptions go to
   * the thread's uncaught-exception handler and do not affect the answer.
   */
  public void whenDegraded(Consumer<Degraded> listener) {
    whenDegraded = listener;
  }

  /**
   * As {@link WeirClient#handle}, in this session. Use it for custom deadlines, pre-generated ids
   * or receipts. The call's own tokens are sent too.
   */
  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    return send(request, call, client.callbacks(), served -> served);
  }

  @Override
  public CompletionStage<Page> history(History request, Call call) {
    return send(request, call, client.callbacks(), Served::answer);
  }

  private <A extends Answer, T> CompletionStage<T> send(
      Request<A> request, Call call, Executor callbacks, Function<Served<A>, T> result) {
    SentRequest sent = attachTokens(request, call);
    return client.send(
        request, sent.call(), callbacks, receipt -> received(request, sent, receipt), result);
  }

  /** Sends a request and blocks for the answer. */
  <A extends Answer> A execute(Request<A> request, Call call) {
    SentRequest sent = attachTokens(request, call);
    return client.submitAndWait(request, sent.call(), receipt -> received(request, sent, receipt));
  }

  /** Blocks for an operation of several requests, whose steps all run on the calling thread. */
  <T> T await(Function<RequestHandler, CompletionStage<T>> operation) {
    return client.await(callbacks ->
        operation.apply(
            new RequestHandler() {
              @Override
              public <A extends Answer> CompletionStage<Served<A>> handle(
                  Request<A> request, Call call) {
                return send(request, call, callbacks, served -> served);
              }
            }));
  }

  /**
   * The session's state when a request was sent.
   *
   * @param known the tokens that the response's token replaces
   */
  private record SentRequest(Optional<ChannelId> channel, Tokens known, Call call) {}

  private SentRequest attachTokens(Request<?> request, Call call) {
    Optional<ChannelId> channel = request.routingKey();
    boolean isRead = request.isRead();
    if (channel.isEmpty() || (isRead && call.level() == ReadLevel.EVENTUAL)) {
      return new SentRequest(channel, Tokens.NONE, call);
    }
    Tokens known = seen.of(channel.get());
    return new SentRequest(channel, known, isRead ? call.after(known.and(call.tokens())) : call);
  }

  /** Records a response, and returns the receipt for the caller. */
  private Receipt received(Request<?> request, SentRequest sent, Receipt receipt) {
    if (sent.channel().isPresent() && receipt.token().isPresent()) {
      seen.update(sent.channel().get(), receipt.token().get(), sent.known());
    } else if (request instanceof AppendBatches all && receipt.token().isPresent()) {
      for (AppendAll batch : all.batches()) {
        seen.update(batch.channel(), receipt.token().get(), Tokens.NONE);
      }
    }
    if (receipt.degraded().isEmpty()) {
      return receipt;
    }
    Degraded mark = seen.widen(receipt.degraded().get());
    notifyDegraded(mark);
    return new Receipt(receipt.token(), Optional.of(mark), receipt.explanation());
  }

  /** A failing listener must not fail the request. */
  private void notifyDegraded(Degraded degraded) {
    try {
      whenDegraded.accept(degraded);
    } catch (RuntimeException e) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
    }
  }
}
