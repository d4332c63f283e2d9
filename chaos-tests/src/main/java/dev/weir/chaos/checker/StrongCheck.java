package dev.weir.chaos.checker;

import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.Sighting;
import dev.weir.messages.ReadLevel;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the STRONG reads and all writes of each message of a channel are linearizable (I3).
 * Uses the zones of Gibbons and Korach (Testing Shared Memories, 1997), which take O(n log n)
 * because versions are unique.
 *
 * <p>A message is a {@link Register}. It is monotonic because the latest timestamp wins and each
 * message has one writer. A plain register would let an overtaken write restore older content.
 *
 * <ul>
 *   <li>An acknowledged write takes effect within its span. A write with unknown outcome takes
 *       effect at any time after its start, or never. A failed write has no effect.
 *   <li>All attempts of a version are one write, from the first that did not fail to the first
 *       acknowledgement.
 *   <li>A page is not a snapshot: it reads each covered message at a separate moment of its span.
 *   <li>An absent message counts as not yet appended, unless an earlier operation confirmed it.
 *       Then it counts as deleted.
 * </ul>
 *
 * <p>The check ignores other read levels, degraded reads, and versions that may have vanished with
 * a permanently lost region.
 */
final class StrongCheck {

  private final ChannelHistory channel;
  private final Biographies messages;
  private final Set<Integer> lost;
  private final Findings findings;

  private final Begun begun;

  /** By message index; null if no strong read covers the message. */
  private final @Nullable Register[] registers;

  StrongCheck(ChannelHistory channel, CheckerSettings settings, Findings findings) {
    this.channel = channel;
    this.messages = channel.messages();
    this.lost = settings.lostForGood();
    this.findings = findings;
    this.begun = new Begun(messages);
    this.registers = new Register[messages.size()];
  }

  void run() {
    for (Operation operation : channel.operations()) {
      if (operation.action() instanceof Action.Read page
          && operation.isOk()
          && operation.terms().level() == ReadLevel.STRONG
          && !operation.isDegraded()) {
        take(operation, page);
      }
    }
    for (Register register : registers) {
      if (register != null) {
        findings.judged(Invariant.STRONG_ORDER, register.reads());
        Optional<Chain.Conflict> conflict = register.conflict();
        conflict.ifPresent(found ->
            findings.violated(
                Invariant.STRONG_ORDER,
                register.id(),
                found.later(),
                Optional.of(found.earlier())));
      }
    }
  }

  private void take(Operation read, Action.Read page) {
    Shown shown = new Shown(page, messages);
    for (Sighting sighting : page.sightings()) {
      int place = messages.find(sighting.message());
      if (place >= 0) {
        register(place).read(sighting.version(), read);
      }
    }
    int end = begun.endAt(read.span().startedNanos());
    for (int place = shown.first();
        place < end && page.coverage().holds(messages.get(place).id());
        place++) {
      if (shown.version(place) == Shown.ABSENT) {
        register(place).readAbsent(read);
      }
    }
  }

  private Register register(int place) {
    Register register = registers[place];
    if (register == null) {
      register = new Register(messages.get(place), lost);
      registers[place] = register;
    }
    return register;
  }
}
