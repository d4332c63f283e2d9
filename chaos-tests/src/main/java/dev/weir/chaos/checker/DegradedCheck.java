package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.history.Action;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.Span;
import dev.weir.chaos.history.Told;
import dev.weir.chaos.history.Version;
import dev.weir.messages.Degraded;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a degraded answer declares everything it lacks (I20).
 *
 * <p>{@code may miss writes of R acknowledged before T} excuses only versions that the session
 * learned from region R before T, by R's clock. It never excuses versions learned from the
 * answering region.
 */
final class DegradedCheck {

  private static final long NANOS_PER_MICRO = 1_000;

  /** Length of one episode. A node tests once a second whether all regions are back. */
  private static final Duration TRIAL = Duration.ofSeconds(2);

  /** Maximum nodes per region. */
  private static final int MOST_NODES = 4;

  private final ChannelHistory channel;
  private final long skewMicros;
  private final List<Period> calm;
  private final Findings findings;

  /** Degraded answers in calm periods, by answering region. */
  private final Map<Integer, List<Operation>> needless = new TreeMap<>();

  DegradedCheck(ChannelHistory channel, CheckerSettings settings, Findings findings) {
    this.channel = channel;
    this.skewMicros = settings.skew().toNanos() / NANOS_PER_MICRO;
    this.calm = settings.calm();
    this.findings = findings;
  }

  /**
   * Records a read in a calm period whose session has seen a remote region. All regions are
   * reachable then, so the answer should not be degraded.
   */
  void judgeNeed(Operation read, Memory memory) {
    int region = read.told().region();
    if ((read.isDegraded() || memory.knowsMoreThan(region))
        && calm.stream().anyMatch(period -> isWithin(period, read.span()))) {
      findings.judged(Invariant.NEEDLESS);
      if (read.isDegraded()) {
        needless.computeIfAbsent(region, _ -> new ArrayList<>()).add(read);
      }
    }
  }

  /**
   * Allows one episode of degraded answers per node in calm periods. After a fault each node tests
   * the regions with one read, and degrades the reads concurrent with it.
   */
  void finish() {
    for (List<Operation> reads : needless.values()) {
      if (times(reads) > MOST_NODES) {
        reads.forEach(read ->
            findings.violated(Invariant.NEEDLESS, "channel " + channel.number(), List.of(read)));
      }
    }
  }

  /** Counts episodes of two seconds in reads that are sorted by time. */
  private static int times(List<Operation> reads) {
    int times = 0;
    long until = Long.MIN_VALUE;
    for (Operation read : reads) {
      if (read.span().startedNanos() >= until) {
        times++;
        until = read.span().startedNanos() + TRIAL.toNanos();
      }
    }
    return times;
  }

  private static boolean isWithin(Period period, Span span) {
    return period.holds(span.startedNanos()) && period.holds(span.endedNanos());
  }

  /** Compares a degraded answer with the session's view, region by region. */
  void judge(Operation read, Action.Read page, Shown shown, Memory memory) {
    Degraded said = read.told().degraded().orElseThrow();
    // Versions from an unknown region are skipped.
    for (int region = 0; region < memory.regions() + Told.NOBODY; region++) {
      Knowledge knowledge = memory.of(region);
      for (int at = knowledge.ceiling(shown.first()); at < knowledge.size(); at++) {
        int place = knowledge.message(at);
        Biography message = channel.messages().get(place);
        if (!page.coverage().holds(message.id())) {
          break;
        }
        findings.judged(Invariant.UNDECLARED);
        Operation source = channel.operation(knowledge.operation(at));
        int version = shown.version(place);
        if (ChannelCheck.contradicts(read, message, version, knowledge.version(at))
            && !excuses(said, read.told().region(), source)
            && !lacksTheMessage(read, message, version, source)) {
          findings.violated(Invariant.UNDECLARED, message.id(), read, Optional.of(source));
        }
      }
    }
  }

  /** Whether a missing edit is excused because the append of its message is excused. */
  private boolean lacksTheMessage(
      Operation read, Biography message, int version, Operation source) {
    boolean isEdit =
        source.action() instanceof Action.Write write
            && write.version() > Version.APPENDED
            && write.version() < Version.DELETED;
    if (version != Shown.ABSENT || !isEdit) {
      return false;
    }
    Degraded said = read.told().degraded().orElseThrow();
    Optional<Edition> appended = message.edition(Version.APPENDED);
    return appended.isEmpty()
        || appended.get().tries().stream()
            .filter(one -> one.isOk() && one.span().endedNanos() <= read.span().startedNanos())
            .allMatch(one -> excuses(said, read.told().region(), one));
  }

  private boolean excuses(Degraded said, int answerer, Operation source) {
    Told told = source.told();
    if (answerer == Told.NOBODY) {
      return true;
    }
    boolean named =
        said.region() == Degraded.SEVERAL_REGIONS
            ? told.region() != answerer
            : told.region() == said.region() && told.region() != answerer;
    return named
        && (told.atMicros() == Told.NEVER || told.atMicros() < said.beforeMicros() + skewMicros);
  }
}
