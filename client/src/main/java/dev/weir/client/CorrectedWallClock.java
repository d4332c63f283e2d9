package dev.weir.client;

import dev.weir.messages.Ticker;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/**
 * The wall clock, corrected when it is ahead of the nodes' clocks. A message with a future
 * timestamp would otherwise advance the clocks of all its readers.
 *
 * <p>Each response carries its node's time. Local time minus that time is the clock offset plus the
 * network delay. The minimum over the last one to two minutes is therefore the best estimate. Only
 * the part beyond {@link #TOLERATED_MICROS} is corrected, so network delay never holds back an
 * accurate clock. {@link ObservedClock} advances a clock that is behind.
 *
 * <p>One thread at a time may call {@link #update}; any thread may read the time.
 */
final class CorrectedWallClock implements InstantSource {

  /** How far the time may be ahead of the nodes' clocks. */
  static final long TOLERATED_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

  /**
   * Larger offsets are not corrected, because the nodes' clocks may be the wrong ones. If the local
   * clock is wrong, nodes reject its timestamps.
   */
  private static final long MAX_AHEAD_MICROS = TimeUnit.SECONDS.toMicros(61);

  /** A larger jump relative to the ticker means that the wall clock was set. */
  private static final long CLOCK_STEP_MICROS = TimeUnit.MILLISECONDS.toMicros(100);

  private static final long WINDOW_MICROS = TimeUnit.MINUTES.toMicros(1);
  private static final long UNKNOWN = Long.MAX_VALUE;

  private final InstantSource wall;
  private final Ticker ticker;

  /** Wall time minus ticker time at the last response. */
  private long basisMicros;

  private long windowBeganMicros;

  /** The minimum offset in the current window. */
  private long minOffsetMicros = UNKNOWN;

  private long previousMinOffsetMicros = UNKNOWN;

  private volatile long correctionMillis;

  /** Node time minus ticker time at the last response. */
  private volatile long nodesBasisMicros;

  CorrectedWallClock(InstantSource wall, Ticker ticker) {
    this.wall = wall;
    this.ticker = ticker;
  }

  /** Records the node time of a response. */
  void update(long nodeMicros) {
    long wallMicros = TimeUnit.MILLISECONDS.toMicros(wall.millis());
    long ticksMicros = TimeUnit.NANOSECONDS.toMicros(ticker.nanos());
    nodesBasisMicros = nodeMicros - ticksMicros;
    long basis = wallMicros - ticksMicros;
    if (Math.abs(basis - basisMicros) > CLOCK_STEP_MICROS) {
      minOffsetMicros = UNKNOWN;
      previousMinOffsetMicros = UNKNOWN;
      windowBeganMicros = ticksMicros;
    } else if (ticksMicros - windowBeganMicros > WINDOW_MICROS) {
      previousMinOffsetMicros = minOffsetMicros;
      minOffsetMicros = UNKNOWN;
      windowBeganMicros = ticksMicros;
    }
    basisMicros = basis;
    minOffsetMicros = Math.min(minOffsetMicros, wallMicros - nodeMicros);
    long aheadMicros = Math.min(minOffsetMicros, previousMinOffsetMicros);
    boolean corrects = aheadMicros > TOLERATED_MICROS && aheadMicros <= MAX_AHEAD_MICROS;
    correctionMillis =
        corrects ? TimeUnit.MICROSECONDS.toMillis(aheadMicros - TOLERATED_MICROS) : 0;
  }

  /** Converts ticker time to node time. The result is early by the network delay. */
  long nodesMillis(long ticksNanos) {
    return TimeUnit.MICROSECONDS.toMillis(
        nodesBasisMicros + TimeUnit.NANOSECONDS.toMicros(ticksNanos));
  }

  @Override
  public long millis() {
    return wall.millis() - correctionMillis;
  }

  @Override
  public Instant instant() {
    return wall.instant().minusMillis(correctionMillis);
  }
}
