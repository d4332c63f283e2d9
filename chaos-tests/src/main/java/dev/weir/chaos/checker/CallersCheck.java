package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.evidence.Recovery;
import dev.weir.chaos.evidence.SingleFault;
import dev.weir.chaos.evidence.Storm;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.Stretch;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks error rate, goodput and latency after the last fault (I12), during a storm (I15), and for
 * callers that a fault should not affect (I19).
 *
 * <p>A period with too few operations is skipped. Its failure rate is still recorded, so that many
 * runs can be added up.
 */
final class CallersCheck {

  private static final int PER_MILLE = 1;
  private static final int ONE_PERCENT = 10;

  /** Slow operations allowed per thousand in a small sample. */
  private static final int MANY_SLOW = 100;

  private static final double GOODPUT = 0.95;
  private static final int P99_GROWTH = 2;

  /** Tolerance in standard deviations. Chance exceeds it once in several hundred runs. */
  private static final double DEVIATIONS = 3;

  /** Operations before the first fault and after the last one. */
  private record Healed(Recovery recovery, Watch before, Watch after) {}

  /** Operations on all but the hot channel, before and during a storm. */
  private record Beside(Storm storm, Watch before, Watch during) {}

  /** Operations that a fault should not affect. */
  private record Spared(SingleFault fault, Watch watch) {}

  /** Minimum sample for checking a failure rate of 0.1 %. */
  private static final int LEAST_FOR_A_SHARE = CheckerSettings.DEFAULT_LEAST_SAMPLES;

  private final int leastSamples;
  private final Findings findings;
  private final List<Healed> healed = new ArrayList<>();
  private final List<Beside> beside = new ArrayList<>();
  private final List<Spared> spared = new ArrayList<>();
  private final List<SingleFault> unnoticed;
  private final List<Watch> watches = new ArrayList<>();

  CallersCheck(Observations observations, CheckerSettings settings, Findings findings) {
    this.leastSamples = settings.leastSamples();
    this.findings = findings;
    this.unnoticed = observations.unnoticed();
    for (Recovery recovery : observations.recoveries()) {
      long well = recovery.healedNanos() + recovery.within().toNanos();
      Period after = new Period(well, Math.max(well, recovery.untilNanos()));
      healed.add(
          new Healed(
              recovery,
              watch(new Watch(recovery.before(), _ -> true)),
              watch(new Watch(after, _ -> true))));
    }
    for (Storm storm : observations.storms()) {
      Predicate<Operation> others =
          one -> one.channel() != storm.channel() && Stretch.needsOneRegion(one);
      beside.add(
          new Beside(
              storm,
              watch(new Watch(storm.baseline(), others)),
              watch(new Watch(storm.storm(), others))));
    }
    for (SingleFault fault : observations.singleFaults()) {
      spared.add(new Spared(fault, watch(new Watch(fault.period(), one -> isSpared(fault, one)))));
    }
  }

  private static boolean isSpared(SingleFault fault, Operation one) {
    return Stretch.needsOneRegion(one) && fault.spares(one.terms().home(), one.channel());
  }

  private Watch watch(Watch watch) {
    watches.add(watch);
    return watch;
  }

  void take(Operation operation) {
    for (Watch watch : watches) {
      watch.take(operation);
    }
    for (SingleFault fault : unnoticed) {
      if (fault.period().holds(operation.span().startedNanos()) && isSpared(fault, operation)) {
        findings.judged(Invariant.NOTICED);
        if (!operation.isOk()) {
          findings.violated(Invariant.NOTICED, fault.name(), List.of(operation));
        }
      }
    }
  }

  /** Call after all operations have been added. */
  void judge() {
    healed.forEach(this::judge);
    beside.forEach(this::judge);
    spared.forEach(this::judge);
  }

  private void judge(Healed one) {
    Watch after = one.after();
    findings.share(Invariant.RECOVERED, after.failures());
    if (after.operations() >= leastSamples) {
      judgeShare(Invariant.RECOVERED, "after the last heal", after);
    }
    if (one.before().operations() >= leastSamples && after.seconds() > 0) {
      findings.judged(Invariant.RECOVERED);
      double least = leastAnswered(one.before(), after.seconds(), one.recovery().together());
      if (after.answered() < least) {
        findings.violated(
            Invariant.RECOVERED,
            "%d answers in %.1f s after the last heal, %.0f at least after %d in %.1f s before"
                .formatted(
                    after.answered(),
                    after.seconds(),
                    least,
                    one.before().answered(),
                    one.before().seconds()));
      }
    }
    new TreeMap<>(one.recovery().queues())
        .forEach((queue, length) -> {
          findings.judged(Invariant.RECOVERED);
          if (length != 0) {
            findings.violated(
                Invariant.RECOVERED, "%d left in %s in the end".formatted(length, queue));
          }
        });
  }

  /** The minimum number of answers in {@code seconds}, allowing for random variation. */
  private static double leastAnswered(Watch before, double seconds, double together) {
    double times = seconds / before.seconds();
    double expected = GOODPUT * before.answered() * times;
    return Math.floor(expected - DEVIATIONS * Math.sqrt(expected * (1 + times) * together));
  }

  private void judge(Beside one) {
    findings.share(Invariant.STORM, one.during().failures());
    if (one.during().operations() >= LEAST_FOR_A_SHARE) {
      judgeShare(
          Invariant.STORM, "beside a storm on channel " + one.storm().channel(), one.during());
    }
    if (one.before().operations() >= leastSamples) {
      judgeSlowness(one, P99_GROWTH * one.before().p99Millis());
    }
  }

  /** From 1,000 operations on, 1 % may be slow; in a smaller sample, 10 %. */
  private void judgeSlowness(Beside one, double mostMillis) {
    Share slow = one.during().slowerThan(mostMillis);
    findings.share(Invariant.STORM_SLOWS, slow);
    if (slow.operations() >= leastSamples) {
      findings.judged(Invariant.STORM_SLOWS);
      int most = slow.operations() >= LEAST_FOR_A_SHARE ? ONE_PERCENT : MANY_SLOW;
      if (slow.isMoreThan(most)) {
        findings.violated(
            Invariant.STORM_SLOWS,
            "%d of %d others took more than %.1f ms during a storm on channel %d, twice the p99 before"
                .formatted(slow.failed(), slow.operations(), mostMillis, one.storm().channel()));
      }
    }
  }

  private void judge(Spared one) {
    findings.share(Invariant.UNTOUCHED, one.watch().failures());
    if (one.watch().operations() >= LEAST_FOR_A_SHARE) {
      judgeShare(Invariant.UNTOUCHED, "during " + one.fault().name(), one.watch());
    }
  }

  private void judgeShare(Invariant invariant, String when, Watch watch) {
    findings.judged(invariant);
    Share failures = watch.failures();
    if (failures.isMoreThan(PER_MILLE)) {
      findings.violated(
          invariant,
          "%d of %d failed %s".formatted(failures.failed(), failures.operations(), when));
    }
  }
}
