package dev.weir.node.failover;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One request's attempts across regions, ending in exactly one outcome. Each event (answer,
 * failure, tick) is evaluated under the lock and yields a {@link Plan}, which runs outside it. The
 * first success wins. Only a degraded remote answer is held back while another attempt may do
 * better.
 *
 * @param <A> the answer type
 */
final class Journey<A extends Answer> extends CompletableFuture<Served<A>> {

  /** No retry with less than 10 ms left. */
  private static final long HARDLY_NANOS = 10_000_000;

  private final int number;
  private final Request<A> request;
  private final Call call;
  private final Nature nature;
  private final Surroundings around;

  /** Oldest first. This field and those below are guarded by this. */
  private final List<Attempt> attempts = new ArrayList<>(2);

  private final Candidates candidates;

  /** A degraded answer from a remote region. */
  private @Nullable Served<A> held;

  /** Set by a failure that rules out further attempts. */
  private boolean hopeless;

  /** Set by a failure that every region would repeat, so no attempt is awaited. */
  private boolean wrong;

  /** Whether the budget has refused a hedge. */
  private boolean hedgeRefused;

  /** Whether the budget has refused a retry. */
  private boolean refused;

  private boolean over;

  /** {@code number} distinguishes this request from others in flight. */
  Journey(int number, Request<A> request, Call call, Nature nature, Surroundings around) {
    this.number = number;
    this.request = request;
    this.call = call;
    this.nature = nature;
    this.around = around;
    this.candidates = new Candidates(around, nature, attempts);
  }

  /** Avoids the identity hash, so that iteration order is the same in every simulator replay. */
  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  /** Starts the first attempt. */
  void begin() {
    Plan<A> plan;
    synchronized (this) {
      plan = first(around.ticker().nanos());
    }
    carryOut(plan);
  }

  /** Checks timeouts and starts due hedges. Called every few milliseconds. */
  void look(long nowNanos) {
    Plan<A> plan;
    synchronized (this) {
      plan = timePassed(nowNanos);
    }
    carryOut(plan);
  }

  private void answered(Attempt attempt, @Nullable Served<A> served, @Nullable Throwable thrown) {
    long now = around.ticker().nanos();
    Optional<WeirException> failure = Optional.ofNullable(thrown).map(WeirException::of);
    Plan<A> plan;
    synchronized (this) {
      attempt.outstanding = false;
      attempt.failure = failure.orElse(null);
      attempt.settle(nature, verdict(attempt, now), now, attempt.said());
      plan = over ? new Plan.Await<>() : ended(attempt, served, now);
    }
    attempt.target.leave(nature);
    around.events().answered(attempt.target.region(), failure.map(WeirException::code));
    carryOut(plan);
  }

  private Verdict verdict(Attempt attempt, long now) {
    if (attempt.failure == null) {
      return Verdict.GOOD;
    }
    long patience =
        attempt.isHome()
            ? around.settings().slowCall().toNanos()
            : around.settings().localLimit().toNanos();
    boolean patient = attempt.isLate(now, patience) && !call.caller().isGone();
    return Verdict.of(attempt.failure, patient);
  }

  private void carryOut(Plan<A> plan) {
    switch (plan) {
      case Plan.Await<A> _ -> {}
      case Plan.Ask<A>(Attempt attempt) -> send(attempt);
      case Plan.Give<A>(Served<A> served) -> {
        around.underWay().remove(this);
        complete(served);
      }
      case Plan.Fail<A>(WeirException failure) -> {
        around.underWay().remove(this);
        completeExceptionally(failure);
      }
    }
  }

  private void send(Attempt attempt) {
    CompletionStage<Served<A>> answer;
    try {
      answer = attempt.target.room().pass(request, attempt.call);
    } catch (RuntimeException e) {
      answer = CompletableFuture.failedStage(e);
    }
    var _ = answer.whenComplete((served, failure) -> answered(attempt, served, failure));
  }

  // The methods below run under the lock.

  private Plan<A> first(long now) {
    if (isLate(now)) {
      return fail(Failures.late(attempts));
    }
    Home home = around.home();
    Admittance said = Admittance.OPEN;
    if (nature.regional() || home.isHomeOf(nature.place())) {
      said = home.enter(nature);
      if (said == Admittance.ADMITTED) {
        return ask(home, now, false, false);
      }
      if (said == Admittance.FULL) {
        return fail(Failures.full());
      }
      if (nature.regional()) {
        return said == Admittance.OPEN && home.mayBeLast()
            ? askAsLast(now)
            : fail(said == Admittance.OPEN ? Failures.left(home) : Failures.channelLeft());
      }
    }
    return firstAbroad(now, said == Admittance.CHANNEL_OPEN);
  }

  private Plan<A> firstAbroad(long now, boolean channelOpen) {
    boolean full = false;
    for (Peer peer : candidates.peersByPreference()) {
      Admittance said = peer.enter(nature);
      if (said == Admittance.ADMITTED) {
        return ask(peer, now, false, false);
      }
      full |= said == Admittance.FULL;
    }
    if (full) {
      return fail(Failures.full());
    }
    if (channelOpen) {
      return fail(Failures.channelLeft());
    }
    return askAsLast(now);
  }

  /** All breakers are open: uses the first region that still answers, preferring the local one. */
  private Plan<A> askAsLast(long now) {
    Optional<Peer> peer = candidates.enterPeerAsLast();
    if (peer.isPresent()) {
      return ask(peer.get(), now, false, false);
    }
    return around.home().enterAsLast(nature) == Admittance.ADMITTED
        ? ask(around.home(), now, false, true)
        : fail(Failures.full());
  }

  private Plan<A> ended(Attempt attempt, @Nullable Served<A> served, long now) {
    if (served != null) {
      return succeeded(attempt, served);
    }
    WeirException failure = attempt.failure;
    if (failure != null && !Failures.goesOn(failure, isLate(now))) {
      hopeless |= !attempt.hedge;
      wrong |= !attempt.hedge && Failures.isOfRequest(failure);
    }
    return candidates.isAwaiting() ? new Plan.Await<>() : goOn(now);
  }

  private Plan<A> succeeded(Attempt attempt, Served<A> served) {
    boolean mayLack = served.receipt().degraded().isPresent() && !attempt.isHome();
    if (mayLack && candidates.isAwaiting()) {
      held = served;
      return new Plan.Await<>();
    }
    if (attempt.hedge) {
      around.events().hedgeWon(attempt.target.region());
    }
    return give(served);
  }

  private Plan<A> timePassed(long now) {
    if (over || attempts.isEmpty()) {
      // A tick may come before the first attempt has started.
      return new Plan.Await<>();
    }
    if (isLate(now)) {
      return held == null ? fail(Failures.late(attempts)) : give(held);
    }
    for (Attempt attempt : attempts) {
      stopAwaiting(attempt, now);
    }
    return candidates.isAwaiting() ? hedge(now) : goOn(now);
  }

  private void stopAwaiting(Attempt attempt, long now) {
    if (!attempt.outstanding || !attempt.awaited || nature.regional()) {
      return;
    }
    if (attempt.isHome()) {
      boolean left = around.home().isLeft() && !attempt.last;
      boolean late = attempt.isLate(now, around.home().limitNanos());
      if ((left || (late && !nature.everywhere()))
          && (held != null || candidates.hasOther(attempt))) {
        attempt.awaited = false;
        attempt.settle(nature, left ? Verdict.NEUTRAL : Verdict.FAILED, now, "no answer in time");
      }
    } else if (attempt.isLate(now, around.settings().remoteLimit().toNanos())) {
      attempt.settle(nature, Verdict.FAILED, now, "no answer in time");
      attempt.awaited = held == null && !candidates.hasOther(attempt);
    }
  }

  private boolean isLate(long now) {
    return call.deadline().atNanos() - now <= 0;
  }

  private Plan<A> hedge(long now) {
    Attempt only = attempts.getFirst();
    if (hedgeRefused
        || attempts.size() > 1
        || !only.isHome()
        || !nature.isHedgeable()
        || !only.isLate(now, around.home().hedgeAfterNanos())) {
      return new Plan.Await<>();
    }
    Optional<Peer> peer = candidates.enterPeer();
    if (peer.isEmpty()) {
      return new Plan.Await<>();
    }
    if (!around.budget().spend()) {
      hedgeRefused = true;
      goBack(peer.get());
      return new Plan.Await<>();
    }
    around.events().hedged(peer.get().region());
    return ask(peer.get(), now, true, false);
  }

  /** Called when no attempt is awaited. */
  private Plan<A> goOn(long now) {
    if (held != null) {
      return give(held);
    }
    Optional<Attempt> next = mayGoOn(now) ? next(now) : Optional.empty();
    if (next.isPresent()) {
      return new Plan.Ask<>(next.get());
    }
    for (Attempt attempt : attempts) {
      if (mayStillServe(attempt)) {
        return new Plan.Await<>();
      }
    }
    return fail(isLate(now) ? Failures.late(attempts) : Failures.told(attempts, nature.write()));
  }

  /** After a refusal, the request does not wait until its deadline for a failed-over database. */
  private boolean mayStillServe(Attempt attempt) {
    return attempt.outstanding
        && !wrong
        && !(hopeless && attempt.isHome() && around.home().isLeft());
  }

  private boolean mayGoOn(long now) {
    return !hopeless
        && !refused
        && call.deadline().atNanos() - now > HARDLY_NANOS
        && !call.caller().isGone();
  }

  private Optional<Attempt> next(long now) {
    Optional<? extends Guarded> target =
        candidates.mayAskPeers() ? candidates.enterPeer() : Optional.empty();
    if (target.isEmpty()) {
      target = candidates.enterHome();
    }
    boolean last = target.isEmpty();
    if (last) {
      target = candidates.enterHomeAsLast();
    }
    if (target.isEmpty()) {
      target = candidates.enterPeerAsLast();
      last = false;
    }
    if (target.isEmpty()) {
      return Optional.empty();
    }
    if (!around.budget().spend()) {
      refused = true;
      goBack(target.get());
      return Optional.empty();
    }
    around.events().retried(target.get().region());
    return Optional.of(attempt(target.get(), now, false, last));
  }

  private void goBack(Guarded target) {
    around.events().refusedByBudget();
    target.settle(nature, Verdict.NEUTRAL, 0, "");
    target.leave(nature);
  }

  private Plan<A> ask(Guarded target, long now, boolean hedge, boolean last) {
    return new Plan.Ask<>(attempt(target, now, hedge, last));
  }

  /** A remote attempt gets at most the remote limit if another region could follow it. */
  private Attempt attempt(Guarded target, long now, boolean hedge, boolean last) {
    Call sent = call;
    if (target instanceof Peer) {
      long limit = now + around.settings().remoteLimit().toNanos();
      boolean bounded = call.deadline().atNanos() - limit > 0 && candidates.isFollowed(target);
      sent = bounded ? call.stay().within(new Deadline(limit)) : call.stay();
    }
    Attempt attempt = new Attempt(target, sent, now, hedge, last);
    attempts.add(attempt);
    return attempt;
  }

  private void end() {
    over = true;
    attempts.forEach(attempt -> attempt.wanted = false);
  }

  private Plan<A> give(Served<A> served) {
    end();
    return new Plan.Give<>(served);
  }

  private Plan<A> fail(WeirException failure) {
    end();
    return new Plan.Fail<>(failure);
  }
}
