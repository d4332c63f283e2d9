package dev.weir.node.cql.coalesce;

import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import dev.weir.messages.Ticker;
import dev.weir.node.cql.config.CqlConfig;
import dev.weir.node.cql.frontend.DriverRequest;
import dev.weir.node.cql.protocol.ForwardFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.rules.CoalescingMode;
import dev.weir.node.cql.statements.CqlHandler;
import dev.weir.node.cql.statements.CqlRequest;
import dev.weir.node.cql.statements.Fingerprint;
import dev.weir.node.cql.statements.Partition;
import dev.weir.node.cql.statistics.CqlMetrics;
import dev.weir.node.cql.statistics.HotPartitions;
import dev.weir.node.cql.statistics.Source;
import dev.weir.node.foundation.eventloops.EventLoops;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs coalescable reads through the {@link ReadCoalescer}, hands out their answers, and counts
 * them. Thread-safe.
 */
public final class CoalescingStep {

  /**
   * A coalescable read. Its functions run on {@code loop}.
   *
   * @param counts null for a peer's read, which that peer counts
   * @param next runs the read in its login's pool
   * @param respond answers the driver
   */
  public record Request(
      CqlRequest read,
      ReadKey key,
      HotPartitions.@Nullable Counts counts,
      EventLoop loop,
      CqlHandler next,
      Consumer<Frame> respond) {}

  /**
   * Answers cached for {@code max-age} rules take at most half of {@code cql.buffer}, on top of it.
   */
  private static final int KEPT_PARTS = 2;

  private final CoalescingMode setting;
  private final LastWrites writes;
  private final LongAdder savedByRules = new LongAdder();
  private final CqlMetrics metrics;
  private final Optional<SlowdownEstimate> slowdown;
  private final Ticker ticker;
  private final ReadCoalescer<Waiter> coalescer;
  private final ForwardedReads forwarded;
  private final CoalescingEstimate estimate = new CoalescingEstimate();

  public CoalescingStep(
      CqlConfig config, CqlMetrics metrics, Optional<SlowdownEstimate> slowdown, Ticker ticker) {
    this.setting = config.coalescing();
    this.writes = new LastWrites(ticker);
    this.metrics = metrics;
    this.slowdown = slowdown;
    this.ticker = ticker;
    this.forwarded = new ForwardedReads(ticker);
    this.coalescer = new ReadCoalescer<>(ticker, config.bufferBytes() / KEPT_PARTS);
  }

  /** Call this on the request's loop. */
  public void coalesce(Request request) {
    metrics.coalescable.increment();
    Waiter waiter = new Waiter(request);
    if (isMeasured(request)) {
      waiter.measure();
    } else {
      coalescer.submit(request.key(), waiter);
    }
  }

  /** Like {@link #coalesce}, for a peer's read. */
  public void coalesceForwarded(Request request) {
    if (isMeasured(request)) {
      request.next().handle(request.read(), request.respond());
    } else {
      if (!request.key().isRegional()) {
        forwarded.add(request.key());
      }
      coalescer.submit(request.key(), new Waiter(request));
    }
  }

  private boolean isMeasured(Request request) {
    return DriverRequest.of(request.read()).matchedRules().coalescing().orElse(setting)
        == CoalescingMode.MEASURE;
  }

  /** See {@link LastWrites#add}. */
  public void onWritten(Fingerprint write, List<Partition> partitions) {
    writes.add(write, partitions);
  }

  public long savedByRules() {
    return savedByRules.sum();
  }

  public void tick() {
    coalescer.tick();
  }

  /** Whether a peer has lately sent the same read. */
  public boolean isForwardedToo(ReadKey key) {
    return forwarded.contains(key);
  }

  /** The state of one read. Only its own event loop changes it. */
  private final class Waiter implements ReadCoalescer.Read<Waiter> {
    private final Request request;
    private final Optional<SlowdownEstimate.Arrivals> arrivals;
    private final OptionalLong earliestStartNanos;
    private final long maxAgeNanos;
    private boolean led;

    Waiter(Request request) {
      this.request = request;
      this.arrivals = slowdown.map(some -> some.arrive(request.key()));
      this.maxAgeNanos = DriverRequest.of(request.read()).matchedRules().maxAgeNanos();
      this.earliestStartNanos =
          maxAgeNanos == 0
              ? OptionalLong.empty()
              : OptionalLong.of(writes.earliestStart(request.read(), maxAgeNanos));
    }

    @Override
    public OptionalLong earliestStartNanos() {
      return earliestStartNanos;
    }

    @Override
    public long maxAgeNanos() {
      return maxAgeNanos;
    }

    @Override
    public boolean isGone() {
      return request.read().progress().isGone();
    }

    @Override
    public void reuse(Frame answer) {
      countJoined(Source.REUSED);
      request.respond().accept(answer);
    }

    private void query(CqlRequest read, Consumer<Frame> callback) {
      if (arrivals.isEmpty()) {
        request.next().handle(read, callback);
        return;
      }
      long startedNanos = ticker.nanos();
      request
          .next()
          .handle(
              read,
              answer -> {
                arrivals.orElseThrow().queryTook(ticker.nanos() - startedNanos);
                callback.accept(answer);
              });
    }

    void measure() {
      if (estimate.start(request.key(), this)) {
        countJoined(Source.MEASURED);
      }
      query(
          request.read(),
          answer -> {
            estimate.end(request.key(), this);
            request.respond().accept(answer);
          });
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
      var _ = request.loop().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void lead(ReadCoalescer.Flight<Waiter> flight) {
      EventLoops.runOn(
          request.loop(),
          () -> {
            led = true;
            var coalesced =
                new CoalescedQuery(DriverRequest.of(request.read()), flight, ticker.nanos());
            query(
                request.read().leading(coalesced),
                answer -> {
                  long endNanos = ticker.nanos();
                  if (earliestStartNanos.isPresent() && answer.opcode() == Opcode.RESULT) {
                    coalescer.keep(flight, answer, request.key().bytes());
                  }
                  List<Waiter> served =
                      coalescer.complete(flight, answer.opcode() == Opcode.RESULT);
                  coalesced.end(answer.errorCode(), served.size(), endNanos);
                  fanOut(served, coalesced, answer);
                });
          });
    }

    /** Wakes each other event loop once. */
    private void fanOut(List<Waiter> waiters, CoalescedQuery coalesced, Frame answer) {
      Map<EventLoop, List<Waiter>> elsewhere = new HashMap<>();
      for (Waiter waiter : waiters) {
        if (waiter.request.loop().inEventLoop()) {
          waiter.deliver(coalesced, answer);
        } else {
          elsewhere.computeIfAbsent(waiter.request.loop(), _ -> new ArrayList<>()).add(waiter);
        }
      }
      elsewhere.forEach((loop, some) ->
          answer.lendTo(loop, lent -> some.forEach(waiter -> waiter.deliver(coalesced, lent))));
    }

    private void deliver(CoalescedQuery coalesced, Frame answer) {
      if (!led || coalesced.hasJoinedAtOwner()) {
        boolean late =
            earliestStartNanos.isPresent() && coalesced.startedBefore(request.read().progress());
        countJoined(late ? Source.REUSED : Source.SHARED);
      }
      coalesced.serve(request.read().progress(), led);
      request
          .respond()
          .accept(led || request.counts() != null ? answer : ForwardFrames.joined(answer));
    }

    private void countJoined(Source source) {
      DriverRequest.of(request.read()).onServedFrom(source);
      if (source == Source.REUSED) {
        metrics.reused.increment();
      }
      // A rule's estimate must not enter a saving that the node reports as real.
      if (request.counts() != null
          && (source != Source.MEASURED || setting == CoalescingMode.MEASURE)) {
        metrics.joined.increment();
        boolean byRule = source != Source.MEASURED && setting != CoalescingMode.ON;
        request.counts().countJoined(byRule);
        if (byRule) {
          savedByRules.increment();
        }
      }
    }
  }
}
