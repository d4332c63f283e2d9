package dev.weir.chaos.workload;

import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Coverage;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.Outcome;
import dev.weir.chaos.history.Sighting;
import dev.weir.chaos.history.Span;
import dev.weir.chaos.history.Terms;
import dev.weir.chaos.history.Told;
import dev.weir.chaos.history.Version;
import dev.weir.chaos.workload.OwnMessages.Own;
import dev.weir.client.Session;
import dev.weir.client.WeirClient;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Answer;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Delete;
import dev.weir.messages.Durability;
import dev.weir.messages.Edit;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One simulated user that runs and records operations in a {@link Session}. It reads, changes its
 * own messages, switches clients and sometimes adopts another session's token.
 *
 * <p>The checker relies on two orderings. An operation's end is stamped after the session stores
 * its token. A hand-over is stamped before the other session's token is read.
 */
final class LoadSession {

  private static final double MOVES_ON = 0.3;
  private static final double TAKES_OVER = 0.02;
  private static final int[] LIMITS = {5, 20};

  /**
   * The session in use.
   *
   * @param number its number in the history
   * @param home the index of its client
   */
  private record Seat(int number, int home, Session session) {}

  private final SessionLoad load;
  private final SplittableRandom random;
  private final OwnMessages own;
  private final LatestWrites latest;

  /** Null between operations. */
  private final AtomicReference<@Nullable Underway> underway = new AtomicReference<>();

  private final Glance glance;
  private final Map<Integer, List<Message>> lastSeen = new HashMap<>();

  /** Volatile because other sessions read it for a hand-over. */
  private volatile Seat seat;

  private int channel;

  /** The last message written in the current channel. Reads prefer it. */
  private @Nullable MessageId lastWritten;

  /**
   * Creates a fresh session.
   *
   * @param home the index of its client
   */
  LoadSession(int number, int home, SessionLoad load, SplittableRandom random) {
    this.load = load;
    this.random = random;
    this.own = new OwnMessages(random, load::misnamed);
    this.latest = new LatestWrites(random);
    this.glance = new Glance(load);
    this.seat = new Seat(number, home, load.homes().get(home).client().session());
  }

  /** Starts the next operation, if any remain. Never blocks. */
  void next() {
    if (!load.claim()) {
      if (glance.isUnderWay()) {
        load.goOnLater(this);
      } else {
        load.sessionEnded();
      }
      return;
    }
    if (!glance.isUnderWay() && random.nextDouble() < load.habits().switches()) {
      sit(seat.number(), random.nextInt(load.homes().size()), seat.session());
    }
    Quirks quirks = load.habits().quirks();
    if (random.nextDouble() < MOVES_ON) {
      boolean follows = random.nextDouble() < quirks.follows();
      channel = follows ? load.news() : load.habits().taste().channel(random, load.channels());
      lastWritten = null;
    }
    if (!glance.isUnderWay() && random.nextDouble() < quirks.glances()) {
      glance();
    }
    double dice = random.nextDouble();
    Optional<LatestWrites.Asked> again =
        random.nextDouble() < quirks.repeats() ? latest.any() : Optional.empty();
    if (random.nextDouble() < TAKES_OVER) {
      takeOver(load.anySession(random, this));
    } else if (again.isPresent()) {
      repeat(again.get());
    } else if (dice < load.habits().taste().reads()) {
      read();
    } else if (dice < load.habits().taste().appends() || own.isEmpty()) {
      append();
    } else if (dice < load.habits().taste().edits()) {
      edit(own.edit(client().nextMicros()));
    } else if (own.hasDeleted() && random.nextDouble() < quirks.revisits()) {
      edit(own.editDeleted(client().nextMicros()));
    } else {
      delete(own.delete(client().nextMicros()));
    }
  }

  /** The index of the current client. */
  int home() {
    return seat.home();
  }

  private void takeOver(LoadSession other) {
    long now = load.nanos();
    Seat taken = other.seat;
    sit(load.nextSession(), seat.home(), taken.session());
    load.record(
        new Operation(
            seat.number(),
            Operation.EVERY_CHANNEL,
            new Action.TakeOver(taken.number()),
            Outcome.OK,
            new Span(now, now),
            terms(ReadLevel.SESSION, Durability.REGION),
            Told.NOTHING));
    load.goOn(this);
  }

  private void sit(int number, int home, Session from) {
    seat = new Seat(number, home, load.homes().get(home).client().session(from.token()));
  }

  private void append() {
    long started = load.nanos();
    int home = seat.home();
    long shown = load.newestShown(home);
    Underway naming =
        begin(
            Action.Read.UNANSWERED,
            started,
            terms(ReadLevel.SESSION, Durability.REGION),
            client().call());
    CompletionStage<MessageId> unused =
        client()
            .nameMessage()
            .whenComplete((id, failure) -> {
              if (failure == null) {
                if (id.value() <= shown) {
                  load.misnamed(
                      "client %d named %d after it had shown %d"
                          .formatted(home, id.value(), shown));
                }
                appendAs(id, started);
              } else {
                failed(naming, Outcome.FAILED, WeirException.of(failure));
              }
            });
  }

  private void appendAs(MessageId id, long started) {
    Body body = Version.body(id, Version.APPENDED, id.unixMicros());
    Action.Write write = new Action.Write(id.value(), Version.APPENDED);
    Append append = new Append(load.channel(channel), id, Version.author(id), body);
    write(
        append,
        started,
        write,
        _ -> {
          lastWritten = id;
          own.appended(channel, id);
          return write;
        });
  }

  private void edit(Own next) {
    Body body = Version.body(next.id(), next.version(), next.atMicros());
    change(
        next,
        next.version(),
        new Edit(load.channel(next.channel()), next.id(), body, next.atMicros()));
  }

  private void delete(Own next) {
    change(
        next,
        Version.DELETED,
        new Delete(load.channel(next.channel()), next.id(), next.atMicros()));
  }

  private void change(Own message, int version, Request<Acknowledged> request) {
    channel = message.channel();
    lastWritten = message.id();
    Action.Write write = new Action.Write(message.id().value(), version);
    write(request, load.nanos(), write, _ -> write);
  }

  private void write(
      Request<Acknowledged> request,
      long startedNanos,
      Action.Write write,
      Function<Acknowledged, Action> answered) {
    Durability durability =
        random.nextDouble() < load.habits().everyRegion()
            ? Durability.EVERY_REGION
            : Durability.REGION;
    latest.add(new LatestWrites.Asked(channel, request, write, durability));
    load.news(channel);
    ask(request, startedNanos, write, terms(ReadLevel.SESSION, durability), answered);
  }

  /** Resends an earlier write, like a client that missed the acknowledgement. */
  private void repeat(LatestWrites.Asked asked) {
    channel = asked.channel();
    lastWritten = new MessageId(asked.write().message());
    ask(
        asked.request(),
        load.nanos(),
        asked.write(),
        terms(ReadLevel.SESSION, asked.durability()),
        _ -> asked.write());
  }

  private void read() {
    List<Message> seen = lastSeen.getOrDefault(channel, List.of());
    int kind = random.nextInt(10);
    if (kind < 5 || seen.isEmpty()) {
      page(Slice.newest());
      return;
    }
    MessageId any = seen.get(random.nextInt(seen.size())).id();
    MessageId id = lastWritten != null && random.nextBoolean() ? lastWritten : any;
    if (kind < 7) {
      page(load.habits().quirks().from(id, random));
    } else if (kind < 8) {
      page(Slice.before(new MessageId(id.value() + 1)));
    } else {
      Get get = new Get(load.channel(channel), id);
      ask(get, load.nanos(), Action.Read.UNANSWERED, readTerms(), found -> seen(get, found));
    }
  }

  private void glance() {
    Terms terms = readTerms();
    Call call = client().call().at(terms.level());
    glance.begin(seat.number(), seat.session(), channel, pageOf(Slice.newest()), call, terms);
  }

  private void page(Slice slice) {
    History history = pageOf(slice);
    ask(history, load.nanos(), Action.Read.UNANSWERED, readTerms(), page -> seen(history, page));
  }

  private History pageOf(Slice slice) {
    return new History(load.channel(channel), slice, LIMITS[random.nextInt(LIMITS.length)]);
  }

  private Action seen(History asked, Page page) {
    if (!page.messages().isEmpty()) {
      lastSeen.put(channel, page.messages());
      load.shown(seat.home(), page.messages().getFirst().id());
    }
    return read(asked, page);
  }

  /** Converts a page to its recorded form. */
  static Action read(History asked, Page page) {
    return new Action.Read(Coverage.of(asked, page), sightings(page.messages()));
  }

  private static Action seen(Get asked, Found found) {
    return new Action.Read(Coverage.of(asked.id()), sightings(found.message().stream().toList()));
  }

  private static List<Sighting> sightings(List<Message> messages) {
    return messages.stream()
        .map(message -> new Sighting(message.id().value(), Version.of(message)))
        .toList();
  }

  /**
   * Sends a request, records the outcome and schedules the next operation.
   *
   * @param unanswered the action to record on failure
   */
  private <A extends Answer> void ask(
      Request<A> request,
      long startedNanos,
      Action unanswered,
      Terms terms,
      Function<A, Action> answered) {
    Call call = client().call().at(terms.level());
    Underway begun = begin(unanswered, startedNanos, terms, call);
    seat.session()
        .pass(
            request,
            terms.durability() == Durability.EVERY_REGION
                ? call.kept(Durability.EVERY_REGION)
                : call)
        .whenComplete((served, failure) -> {
          if (failure == null) {
            answered(begun, answered.apply(served.answer()), Told.of(served.receipt()));
          } else {
            WeirException reason = WeirException.of(failure);
            failed(begun, SessionLoad.outcome(reason.code()), reason);
          }
        });
  }

  private Underway begin(Action unanswered, long startedNanos, Terms terms, Call call) {
    Terms within = terms.within(call.deadline().atNanos() - startedNanos);
    Underway begun = new Underway(seat.number(), channel, unanswered, startedNanos, within);
    underway.set(begun);
    return begun;
  }

  private void answered(Underway begun, Action action, Told told) {
    if (underway.compareAndSet(begun, null)) {
      load.record(begun.answered(action, load.nanos(), told));
      load.goOn(this);
    }
  }

  private void failed(Underway begun, Outcome outcome, WeirException reason) {
    if (underway.compareAndSet(begun, null)) {
      load.failed(reason);
      load.record(begun.unanswered(outcome, load.nanos(), Told.failed(reason.code())));
      load.goOnLater(this);
    }
  }

  /** Records pending operations as having no outcome, and ignores their results. Thread-safe. */
  void breakOff() {
    glance.breakOff();
    Underway begun = underway.getAndSet(null);
    if (begun != null) {
      load.record(begun.unanswered(Outcome.NONE, load.nanos(), Told.NOTHING));
      load.sessionEnded();
    }
  }

  private Terms readTerms() {
    Habits habits = load.habits();
    double dice = random.nextDouble();
    ReadLevel level =
        dice < habits.strong()
            ? ReadLevel.STRONG
            : dice < habits.strong() + habits.eventual() ? ReadLevel.EVENTUAL : ReadLevel.SESSION;
    return terms(level, Durability.REGION);
  }

  private Terms terms(ReadLevel level, Durability durability) {
    return new Terms(load.homes().get(seat.home()).region(), level, durability);
  }

  private WeirClient client() {
    return load.homes().get(seat.home()).client();
  }
}
