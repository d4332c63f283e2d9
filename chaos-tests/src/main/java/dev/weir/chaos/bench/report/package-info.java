/**
 * Benchmark reports: ratios with targets, tables, and the comparison of two runs.
 *
 * <p>Start at {@link dev.weir.chaos.bench.report.BenchReport}. All types are values. Only {@link
 * dev.weir.chaos.bench.report.RunComparison#of} blocks, to read two files.
 */
@NullMarked
package dev.weir.chaos.bench.report;

import org.jspecify.annotations.NullMarked;
