package dev.weir.node.copy;

import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import dev.weir.node.proxy.mirror.Mirror;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.LongAdder;

/**
 * The metrics of a node's part in a table copy. "History" is the backfill. A "repair" copies a key
 * again whose write the target has missed; it is unrelated to {@code nodetool repair}.
 */
public final class CopyMetrics {

  public static final MetricGroup METRICS = new MetricGroup("Copy");
  private static final Metric ROWS =
      METRICS
          .counter("weir.copy.rows")
          .label("pass", "history", "comparison")
          .help("Rows that the node has copied or compared.");
  private static final Metric WRITES =
      METRICS
          .counter("weir.copy.writes")
          .label("outcome", "mirrored", "unrepeatable", "dropped")
          .help(
              "Writes to the copied tables. An unrepeatable write could give another result in"
                  + " the target. A dropped write was left out for another reason, such as a"
                  + " failure or a full queue. Weir copies the rows of both again.");
  private static final Metric QUEUED =
      METRICS.gauge("weir.copy.writes.queued").help("Writes that await the target's answer.");
  private static final Metric REPAIRS =
      METRICS.counter("weir.copy.repairs").help("Missed keys that the node has copied again.");
  private static final Metric MISSED =
      METRICS
          .gauge("weir.copy.missed.keys")
          .help("Keys of the whole region that wait for a repair.");
  private static final Metric READS =
      METRICS
          .counter("weir.copy.reads")
          .label("outcome", "target", "fallback")
          .help("Shifted reads that the target answered in time, or else failed (fallback).");
  private static final Metric SHIFTED =
      METRICS
          .gauge("weir.copy.reads.turned.ratio")
          .help(
              "The fraction of the partitions whose reads the node repeats on the target, 0 to 1.");
  private static final Metric PROVEN =
      METRICS
          .gauge("weir.copy.proven")
          .help(
              "1 if a comparison has found the databases equal. Returns to 0 when the target may"
                  + " lack writes whose keys are unknown.");

  final LongAdder copied = new LongAdder();
  final LongAdder compared = new LongAdder();
  final LongAdder repaired = new LongAdder();
  volatile long missedKeys;
  volatile int shiftedPercent;
  volatile boolean proven;

  CopyMetrics(MeterRegistry registry, Mirror mirror) {
    ROWS.observe(registry, copied::sum, "history");
    ROWS.observe(registry, compared::sum, "comparison");
    WRITES.observe(registry, () -> mirror.counts().mirrored(), "mirrored");
    WRITES.observe(registry, () -> mirror.counts().unrepeatable(), "unrepeatable");
    WRITES.observe(registry, () -> mirror.counts().dropped(), "dropped");
    QUEUED.observe(registry, () -> mirror.counts().queued());
    REPAIRS.observe(registry, repaired::sum);
    MISSED.observe(registry, () -> missedKeys);
    READS.observe(registry, () -> mirror.counts().targetReads(), "target");
    READS.observe(registry, () -> mirror.counts().fallbackReads(), "fallback");
    SHIFTED.observe(registry, () -> shiftedPercent / 100.0);
    PROVEN.observe(registry, () -> proven ? 1 : 0);
  }
}
