package dev.weir.node.coalesce;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Degraded;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.Room;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.messages.Token;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads of sessions that have seen a remote region, whose writes may not have replicated
 * yet. Unless the local replicas are known to have caught up, the read goes to all replicas. It
 * waits for half its remaining time, up to a limit. On failure, or while the breaker is open, it
 * returns local data marked as degraded.
 *
 * <p>Only the wait is cut short; the query keeps its full deadline. The store's limit on
 * cross-region statements thus sees it complete, and does not mistake a distant region for a dead
 * one.
 *
 * <p>Thread-safe. One thread calls {@link #keepTime} every few milliseconds.
 */
public final class OtherRegions implements Room {

  private final Room next;
  private final int region;
  private final Everywhere everywhere;
  private final CaughtUp caughtUp;
  private final Duration limit;
  private final Ticker ticker;

  /** A read of all replicas. The thread that removes it from the set completes it. */
  private static final class Wait<A extends Answer> extends CompletableFuture<Served<A>> {
    private final long begunNanos;
    private final long mostNanos;

    Wait(long begunNanos, long mostNanos) {
      this.begunNanos = begunNanos;
      this.mostNanos = mostNanos;
    }
  }

  /** Guarded by itself. */
  private final Set<Wait<?>> waits = new LinkedHashSet<>();

  /**
   * Creates the stage.
   *
   * @param region the local region's number
   * @param channels how many channels' replication progress is remembered
   * @param limit the longest wait for all replicas
   */
  public OtherRegions(
      Room next, int region, Everywhere everywhere, int channels, Duration limit, Ticker ticker) {
    this.next = next;
    this.region = region;
    this.everywhere = everywhere;
    this.caughtUp = new CaughtUp(region, channels);
    this.limit = limit;
    this.ticker = ticker;
  }

  @Override
  public <A extends Answer> CompletionStage<Served<A>> pass(Request<A> request, Call call) {
    List<Token> elsewhere =
        call.level() == ReadLevel.SESSION ? call.tokens().outside(region) : List.of();
    if (elsewhere.isEmpty()) {
      return next.pass(request, call);
    }
    return caughtUp
        .from(request, call.tokens())
        .map(from -> here(request, call, elsewhere, from))
        .orElseGet(() -> everywhere(request, call, elsewhere));
  }

  /** Reads local replicas, which have caught up on ids from {@code from} upwards. */
  private <A extends Answer> CompletionStage<Served<A>> here(
      Request<A> request, Call call, List<Token> elsewhere, MessageId from) {
    return next.pass(request, call.after(call.tokens().within(region)))
        .thenCompose(served ->
            CaughtUp.isWithin(from, served.answer())
                ? CompletableFuture.completedStage(served)
                : everywhere(request, call, elsewhere));
  }

  private <A extends Answer> CompletionStage<Served<A>> everywhere(
      Request<A> request, Call call, List<Token> elsewhere) {
    if (!everywhere.mayBeAsked()) {
      return degraded(request, call, elsewhere);
    }
    long most = Math.min(call.deadline().leftNanos(ticker) / 2, limit.toNanos());
    return ask(request, call, new Wait<>(ticker.nanos(), most))
        .exceptionallyCompose(failure -> degraded(request, call, elsewhere));
  }

  private <A extends Answer> CompletionStage<Served<A>> ask(
      Request<A> request, Call call, Wait<A> wait) {
    synchronized (waits) {
      waits.add(wait);
    }
    CaughtUp.Look look = caughtUp.look(request, call.tokens());
    var _ =
        next.pass(request, call.at(ReadLevel.STRONG))
            .whenComplete((served, failure) -> {
              if (served != null) {
                caughtUp.found(look, request, served.answer());
              }
              if (!isOver(wait)) {
                end(wait, served, failure);
              }
            });
    return wait;
  }

  /** Claims the right to complete the read; true if another thread claimed it first. */
  private boolean isOver(Wait<?> wait) {
    synchronized (waits) {
      return !waits.remove(wait);
    }
  }

  private <A extends Answer> void end(
      Wait<A> wait, @Nullable Served<A> served, @Nullable Throwable failure) {
    long took = ticker.nanos() - wait.begunNanos;
    if (failure == null) {
      everywhere.answered(took);
      wait.complete(served);
    } else {
      everywhere.failed(took);
      wait.completeExceptionally(failure);
    }
  }

  /**
   * Fails reads that have waited too long, or all of them if the breaker is open. Does not block.
   */
  public void keepTime() {
    List<Wait<?>> over = new ArrayList<>(0);
    boolean inVain = everywhere.areLeft();
    synchronized (waits) {
      if (waits.isEmpty()) {
        return;
      }
      long now = ticker.nanos();
      waits.removeIf(wait -> (inVain || now - wait.begunNanos >= wait.mostNanos) && over.add(wait));
    }
    for (Wait<?> wait : over) {
      end(
          wait,
          null,
          new WeirException(
              ErrorCode.DEADLINE_EXCEEDED, "not every region answered as soon as they had to"));
    }
  }

  private <A extends Answer> CompletionStage<Served<A>> degraded(
      Request<A> request, Call call, List<Token> elsewhere) {
    Degraded degraded = lacking(elsewhere);
    return next.pass(request, call.after(call.tokens().within(region)))
        .thenApply(served -> {
          Receipt receipt = served.receipt();
          return Served.of(
              served.answer(),
              new Receipt(receipt.token(), Optional.of(degraded), receipt.explanation()));
        });
  }

  private static Degraded lacking(List<Token> elsewhere) {
    Token latest = elsewhere.stream().max(Comparator.comparingLong(Token::sequence)).orElseThrow();
    boolean one = elsewhere.stream().allMatch(token -> token.region() == latest.region());
    return new Degraded(
        Degraded.Reason.OTHER_REGION,
        one ? latest.region() : Degraded.SEVERAL_REGIONS,
        latest.sequence() + 1);
  }
}
