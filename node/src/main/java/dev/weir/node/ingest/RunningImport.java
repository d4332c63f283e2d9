package dev.weir.node.ingest;

import dev.weir.messages.Answer;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportDeletions;
import dev.weir.messages.ImportInto;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.MessageId;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Request;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One run of an import, as the database knows it. Each channel is claimed before its first message
 * is looked for, so no other import writes there until this one ends. A thread tells the database
 * every ten seconds that the import runs; if the process dies, its channels are free after a
 * minute.
 *
 * <p>Nodes of older versions know nothing of this. Then the import runs without.
 */
final class RunningImport implements AutoCloseable {

  private static final Duration BEAT = Duration.ofSeconds(10);

  /** After a beat that no node has heard. */
  private static final Duration NEXT_TRY = Duration.ofSeconds(1);

  /** After so long a silence the import writes no more: soon another one may have its channels. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(40);

  private static final int MAX_CLAIMS = 12;

  /** Longer than others ask, who were refused and have claimed other channels until they end. */
  private static final int MAX_CLAIMS_OF_A_HOLDER = 40;

  private static final Duration CLAIM_PAUSE = Duration.ofMillis(250);

  /** After so long a silence another one may have had them: to be heard again does not help. */
  private static final Duration LOST = Duration.ofSeconds(50);

  private final Requests requests;
  private final Ticker ticker;
  private final ImportListener listener;

  /** Not of the import's random numbers: two imports with one seed would be one. */
  private final UUID id = UUID.randomUUID();

  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable Thread beating;
  private final AtomicBoolean olderNodes = new AtomicBoolean();
  private volatile boolean isKnown;

  /** Whether the import has a channel. */
  private volatile boolean holds;

  private volatile long heardNanos;
  private volatile boolean lost;
  private volatile long done;

  RunningImport(Requests requests, Ticker ticker, ImportListener listener) {
    this.requests = requests;
    this.ticker = ticker;
    this.listener = listener;
  }

  /**
   * Tells the database that the import runs. Blocks.
   *
   * @param last where an earlier run ended
   * @return where this run begins: there, if the database knows that the earlier run came so far
   */
  Checkpoint begin(Checkpoint last) {
    Checkpoint start = Checkpoint.start(last.source()).by(id);
    try {
      if (last.lines() > 0 && isContinued(last)) {
        start = last.by(id);
      } else {
        tell(Optional.empty(), 0);
      }
      isKnown = true;
      done = start.lines();
      beating = Thread.ofVirtual().start(this::beat);
    } catch (WeirException failure) {
      if (failure.code() != ErrorCode.UNKNOWN_OPERATION) {
        throw failure;
      }
      noteOlderNodes();
    }
    return start;
  }

  private void noteOlderNodes() {
    if (!olderNodes.getAndSet(true)) {
      listener.noted(
          "some nodes are older than this command: never import into a channel from two files at"
              + " once");
    }
  }

  private boolean isContinued(Checkpoint last) {
    try {
      tell(Optional.of(last.importId()), last.lines());
      return true;
    } catch (WeirException failure) {
      if (failure.code() != ErrorCode.IMPORT_UNKNOWN) {
        throw failure;
      }
      listener.noted(
          "starting over: the database does not hold what the interrupted import has stored");
      return false;
    }
  }

  /**
   * Claims the channels that are new to the import: a thousand at a time cost as much as a few
   * messages. Blocks.
   *
   * @throws WeirException IMPORT_UNDER_WAY if another import has one of them
   */
  void claim(Collection<Batch> batches) {
    List<Batch> fresh = batches.stream().filter(batch -> !batch.channel().isClaimed()).toList();
    for (int from = 0; isKnown && from < fresh.size(); from += ImportChannels.MAX_CHANNELS) {
      List<Batch> some =
          fresh.subList(from, Math.min(from + ImportChannels.MAX_CHANNELS, fresh.size()));
      try {
        List<ChannelId> channels = some.stream().map(Batch::id).toList();
        Set<ChannelId> deletedIn =
            new HashSet<>(claimed(new ImportChannels(id, channels)).channels());
        some.forEach(batch -> batch.channel().claimed());
        some.stream()
            .filter(batch -> !deletedIn.contains(batch.id()))
            .forEach(batch -> batch.channel().openFrom(Long.MIN_VALUE));
      } catch (WeirException failure) {
        if (failure.code() != ErrorCode.UNKNOWN_OPERATION) {
          throw failure;
        }
        return; // The node claims one channel at a time: see open.
      }
    }
  }

  /** Stores the names of the channels that are new to the import. Blocks. */
  void name(Collection<Batch> batches) {
    Map<ChannelId, String> names = new HashMap<>();
    for (Batch batch : batches) {
      TrackedChannel channel = batch.channel();
      if (!channel.isNamed() && ChannelNames.isValid(channel.name())) {
        names.put(channel.id(), channel.name());
        channel.named();
      }
      if (names.size() == ChannelNames.MAX_CHANNELS) {
        store(names);
        names.clear();
      }
    }
    store(names);
  }

  private void store(Map<ChannelId, String> names) {
    try {
      if (isKnown && !names.isEmpty()) {
        var _ = requests.ask(new NameChannels(names));
      }
    } catch (WeirException failure) {
      if (failure.code() != ErrorCode.UNKNOWN_OPERATION) {
        throw failure;
      }
    }
  }

  /**
   * Asks again for a while if the other import may be about to give up. An import that has channels
   * does not yield to one that has just begun, and was perhaps refused.
   */
  private <A extends Answer> A claimed(Request<A> claim) {
    for (int tries = 1; ; tries++) {
      try {
        A answer = requests.ask(claim);
        holds = true;
        return answer;
      } catch (WeirException failure) {
        boolean mayYield =
            failure.code() == ErrorCode.IMPORT_UNDER_WAY
                && (holds || !failure.retryAfter().isZero());
        int most = holds ? MAX_CLAIMS_OF_A_HOLDER : MAX_CLAIMS;
        if (!mayYield || tries >= most || hasEndedAfter(CLAIM_PAUSE)) {
          throw failure;
        }
      }
    }
  }

  private boolean hasEndedAfter(Duration pause) {
    try {
      return ended.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /**
   * Claims the batch's channel, and takes out what was deleted before. Blocks.
   *
   * @throws WeirException IMPORT_UNDER_WAY if another import has the channel
   */
  List<Pending> open(Batch batch) {
    if (!isKnown || batch.channel().isOpenFrom(batch.messages().getFirst().id())) {
      return batch.messages();
    }
    try {
      return claimed(batch);
    } catch (WeirException failure) {
      if (failure.code() != ErrorCode.UNKNOWN_OPERATION) {
        throw failure;
      }
      noteOlderNodes();
      return batch.messages();
    }
  }

  private List<Pending> claimed(Batch batch) {
    Set<Long> deleted = new HashSet<>();
    long below = Long.MIN_VALUE;
    long last = batch.messages().getLast().id();
    long from = batch.messages().getFirst().id();
    boolean isWhole = false;
    while (!isWhole && from <= last) {
      ImportDeletions some = claimed(new ImportInto(batch.id(), id, new MessageId(from)));
      below = some.below().map(MessageId::value).orElse(below);
      some.ids().forEach(each -> deleted.add(each.value()));
      isWhole = some.isWhole();
      from = isWhole ? from : some.ids().getLast().value() + 1;
    }
    if (deleted.isEmpty() && below <= from) {
      batch.channel().openFrom(from);
      return batch.messages();
    }
    List<Pending> left = new ArrayList<>();
    for (Pending each : batch.messages()) {
      if (each.id() >= below && !deleted.contains(each.id())) {
        left.add(each);
      }
    }
    return left;
  }

  /**
   * Refuses to write once other imports may have the channels: after the process was paused, or no
   * node could be reached. Asked before each try of a write.
   */
  void requireHeard() {
    boolean isSilent = lost || ticker.nanos() - heardNanos > MAX_SILENCE.toNanos();
    if (isKnown && isSilent && !olderNodes.get()) {
      throw new WeirException(
          ErrorCode.IMPORT_UNDER_WAY,
          "no node has heard of this import for %d s or more, so another one may write into its"
                  .formatted(MAX_SILENCE.toSeconds())
              + " channels");
    }
  }

  private void heard(long askedNanos) {
    if (isKnown && ticker.nanos() - heardNanos > LOST.toNanos()) {
      lost = true;
    }
    heardNanos = askedNanos;
  }

  /**
   * Notes in the database that so many lines are done. Blocks, also while the other thread tells an
   * earlier number: the later one must come last.
   */
  synchronized void settled(long lines) {
    done = lines;
    if (!isKnown) {
      return;
    }
    try {
      tell(Optional.empty(), lines);
    } catch (WeirException failure) {
      if (failure.code() != ErrorCode.UNKNOWN_OPERATION) {
        throw failure;
      }
      noteOlderNodes();
    }
  }

  /** Nothing is left to do: the database may forget the import. */
  void finished() {
    done = 0;
  }

  private void tell(Optional<UUID> previous, long lines) {
    AtomicLong asked = new AtomicLong();
    var _ =
        requests.ask(
            new ImportProgress(id, previous, lines, true), () -> asked.set(ticker.nanos()));
    heard(asked.get());
  }

  private void beat() {
    try {
      Duration pause = BEAT;
      while (!ended.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
        pause = tellOnce(true) ? BEAT : NEXT_TRY;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether a node has heard it. */
  private synchronized boolean tellOnce(boolean running) {
    long asked = ticker.nanos();
    try {
      var _ = requests.askOnce(new ImportProgress(id, Optional.empty(), done, running));
      heard(asked);
      return true;
    } catch (WeirException failure) {
      if (failure.code() == ErrorCode.UNKNOWN_OPERATION) {
        noteOlderNodes();
      }
      return false; // Told again in a moment, or over by itself in a minute.
    }
  }

  /** Gives the channels back. Blocks; called when no request of the import is under way. */
  @Override
  public void close() {
    ended.countDown();
    if (beating == null) {
      return;
    }
    try {
      beating.join(); // Its last word must not come after this one.
      tellOnce(false);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
