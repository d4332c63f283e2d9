package dev.weir.node.chat;

import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Answer;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.messages.WeirException;
import dev.weir.node.region.admission.AdmissionLimits;
import dev.weir.node.region.admission.SizeEstimate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Refuses oversized messages and isolates session tokens from the future.
 *
 * <p>A write's timestamp does not advance the node's clock. Every response carries that clock, so
 * one writer's wrong time would spread to all clients.
 */
public final class RequestValidation implements RequestHandler {

  /** Odd, so that different sequences give different products. */
  private static final long SCATTER = 0x9E37_79B9_7F4A_7C15L;

  private final RequestHandler next;
  private final AdmissionLimits limits;
  private final HybridClock clock;
  private final Duration drift;

  /**
   * Creates the stage.
   *
   * @param drift how far a session token may be ahead of the clock
   */
  public RequestValidation(
      RequestHandler next, AdmissionLimits limits, HybridClock clock, Duration drift) {
    this.next = next;
    this.limits = limits;
    this.clock = clock;
    this.drift = drift;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
    for (Body body : SizeEstimate.bodiesOf(request)) {
      Optional<WeirException> refusal = tooLarge(body);
      if (refusal.isPresent()) {
        return CompletableFuture.failedFuture(refusal.get());
      }
    }
    return next.handle(request, request.isRead() ? isolateFutureTokens(call) : call);
  }

  /**
   * A node whose clock is ahead issues tokens from the future. A token covers all earlier ones of
   * its incarnation, so such a token would cover writes yet to happen. Giving it a unique
   * incarnation makes it cover only itself.
   */
  private Call isolateFutureTokens(Call call) {
    if (call.tokens().isEmpty()) {
      return call;
    }
    long latestMicros = clock.latestMicros() + drift.toNanos() / 1_000;
    for (Token token : call.tokens().listed()) {
      if (token.sequence() > latestMicros) {
        return call.after(isolateAfter(latestMicros, call.tokens()));
      }
    }
    return call;
  }

  private static Tokens isolateAfter(long latestMicros, Tokens tokens) {
    Tokens all = new Tokens(List.of(), tokens.more());
    for (Token token : tokens.listed()) {
      long own = token.incarnation() + token.sequence() * SCATTER;
      all =
          all.and(
              token.sequence() > latestMicros
                  ? new Token(token.region(), own, token.sequence())
                  : token);
    }
    return all;
  }

  private Optional<WeirException> tooLarge(Body body) {
    int content = body.contentBytes();
    if (content > limits.contentBytes()) {
      return tooLarge("content", content, limits.contentBytes());
    }
    int payload = body.payload().size();
    return payload > limits.payloadBytes()
        ? tooLarge("payload", payload, limits.payloadBytes())
        : Optional.empty();
  }

  private static Optional<WeirException> tooLarge(String what, int bytes, int limit) {
    return Optional.of(
        new WeirException(
            ErrorCode.CONTENT_TOO_LARGE,
            "%s of %d bytes, %d are allowed".formatted(what, bytes, limit)));
  }
}
