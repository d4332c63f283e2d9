package dev.weir.chaos.sim.probe;

import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.history.Coverage;
import dev.weir.chaos.sim.cluster.SimClient;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.client.Session;
import dev.weir.messages.Body;
import dev.weir.messages.Channels;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Mixes bulk appends dated over six weeks, bulk deletions and all kinds of page reads. It is
 * sequential and the channel's only writer, so it knows what each page must show.
 */
final class BulkWriter extends Probe {

  private static final long WEEKS_MILLIS = TimeUnit.DAYS.toMillis(42);
  private static final int MOST_AT_ONCE = 40;
  private static final int MOST_PAGE = 60;
  private static final int MOST_LISTED = 5;
  private static final long AUTHOR = 5;

  private final SimClient client;
  private final Session session;
  private final ServiceTally emptied = new ServiceTally("deletions of all before now");
  private final List<Ledger> ledgers = new ArrayList<>();
  private Ledger ledger;
  private int appended;

  BulkWriter(Stage stage) {
    super(stage, "bulk writer");
    this.client = client();
    this.session = client.client().session();
    this.ledger = open();
  }

  private Ledger open() {
    Ledger next = new Ledger(anyChannel());
    ledgers.add(next);
    return next;
  }

  @Override
  void start(Period quiet) {
    later(1_000, 3_000, this::next);
  }

  private void next() {
    int dice = random.nextInt(20);
    if (dice < 6 || ledger.kept().isEmpty()) {
      append();
    } else if (dice < 8) {
      deleteSome();
    } else if (dice < 9) {
      deleteBefore();
    } else if (dice < 10) {
      deleteAll();
    } else if (dice < 11) {
      list();
    } else {
      read();
    }
  }

  private void goOn() {
    later(100, 1_500, this::next);
  }

  private void append() {
    long now = millis(client.host());
    long least = Math.max(now - WEEKS_MILLIS, ledger.bound().unixMillis() + 1);
    List<Message> some = new ArrayList<>();
    for (int i = random.nextInt(MOST_AT_ONCE); i >= 0; i--) {
      long millis = least + random.nextLong(Math.max(1, now - least));
      int sequence = appended++ % (MessageId.MAX_SEQUENCE + 1);
      MessageId id = MessageId.of(millis, 0, MessageId.IMPORT_WORKER, sequence);
      some.add(new Message(id, AUTHOR, Body.of("imported"), Optional.empty()));
    }
    List<MessageId> ids = some.stream().map(Message::id).toList();
    Ledger mine = ledger;
    whenDone(
        session.channel(mine.channel()).appendAllAsync(some),
        _ -> {
          mine.appended(ids);
          goOn();
        },
        _ -> goOn());
  }

  private void deleteSome() {
    Ledger mine = ledger;
    List<MessageId> ids =
        mine.kept().stream().filter(_ -> random.nextInt(4) == 0).limit(MOST_AT_ONCE).toList();
    if (ids.isEmpty()) {
      goOn();
      return;
    }
    mine.deleting(ids);
    whenDone(
        session.channel(mine.channel()).deleteAllAsync(ids),
        _ -> {
          mine.deleted(ids);
          goOn();
        },
        _ -> goOn());
  }

  private void deleteBefore() {
    Ledger mine = ledger;
    MessageId bound = mine.kept().get(random.nextInt(1 + mine.kept().size() / 2));
    List<MessageId> ids = mine.deletingBefore(bound);
    whenDone(
        session.channel(mine.channel()).deleteBeforeAsync(bound),
        _ -> {
          mine.deleted(ids);
          goOn();
        },
        _ -> goOn());
  }

  /** Moves on to a new channel, because the tombstone hides later appends of old messages. */
  private void deleteAll() {
    Ledger mine = ledger;
    Instant now = client.host().wall().instant();
    List<MessageId> ids = mine.deletingBefore(MessageId.floor(now.toEpochMilli()));
    whenDone(
        session.channel(mine.channel()).deleteBeforeAsync(now),
        _ -> {
          emptied.answered();
          mine.deleted(ids);
          read(mine, Slice.newest());
          ledger = open();
        },
        failure -> {
          if (failure.code() == ErrorCode.INVALID_ARGUMENT) {
            emptied.failed(failure);
          }
          ledger = open();
          goOn();
        });
  }

  /** Lists channels. Only completion is checked. */
  private void list() {
    whenDone(
        session.pass(
            new Channels(Optional.of(new ChannelId(0)), MOST_LISTED), client.client().call()),
        _ -> goOn(),
        _ -> goOn());
  }

  private void read() {
    List<MessageId> kept = ledger.kept();
    MessageId any = kept.get(random.nextInt(kept.size()));
    Slice slice =
        switch (random.nextInt(5)) {
          case 0 -> Slice.newest();
          case 1 -> Slice.before(any);
          case 2 -> Slice.after(any);
          case 3 -> Slice.since(any);
          default -> Slice.around(any);
        };
    read(ledger, slice);
  }

  private void read(Ledger mine, Slice slice) {
    History history = new History(mine.channel(), slice, 1 + random.nextInt(MOST_PAGE));
    whenDone(
        session.pass(history, client.client().call()),
        served -> {
          if (served.receipt().degraded().isEmpty()) {
            mine.read(slice, Coverage.of(history, served.answer()), served.answer().messages());
          }
          goOn();
        },
        _ -> goOn());
  }

  @Override
  void tell(Observations observations) {
    observations.served(emptied.told());
    ledgers.forEach(each -> each.pages().forEach(observations::listed));
  }
}
