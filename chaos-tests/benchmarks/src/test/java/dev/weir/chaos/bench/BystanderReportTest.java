package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.weir.chaos.bench.BystanderCase.Side;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.load.CpuTime;
import dev.weir.chaos.load.CrowdRound;
import dev.weir.chaos.load.LatencyHistogram;
import dev.weir.chaos.load.RoundResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The pass criteria of the bystander benchmark. The p99 at rest is 4 ms. */
class BystanderReportTest {

  @Test
  void p99_mayMeetEitherBound() {
    assertThat(isMet(round(1_000, 100), round(49, 100))).isTrue();
    assertThat(isMet(round(1_000, 100), round(51, 100))).isFalse();
    assertThat(isMet(round(100, 100), withOnset(4, round(19, 100)))).isTrue();
    assertThat(isMet(round(100, 100), withOnset(4, round(21, 100)))).isFalse();
  }

  @Test
  void rows_haveTheMedianRound_andTheWorst() {
    var rounds = List.of(round(31, 300), round(420, 10), round(44, 200));

    var tables =
        new BystanderReport()
            .build(Map.of(BystanderCase.COUNTER, Map.of(Side.DIRECT, rounds)))
            .figures();

    assertThat(cell(tables.getFirst(), "p99_millis")).isCloseTo(44, withinPercentage(1));
    assertThat(cell(tables.getFirst(), "worst_p99_millis")).isCloseTo(420, withinPercentage(1));
    assertThat(cell(tables.getLast(), "per_second")).isEqualTo(200);
  }

  private static double cell(ResultTable table, String column) {
    return (double) table.rows().getFirst().get(table.columns().indexOf(column));
  }

  @Test
  void crowd_keepsMostOfItsThroughput() {
    assertThat(isMet(round(1_000, 100), round(4, 80))).isTrue();
    assertThat(isMet(round(1_000, 100), round(4, 79))).isFalse();
  }

  @Test
  void bystander_mayFailOnlyWithoutWeir() {
    assertThat(isMet(round(1_000, 100, "timeout"), round(4, 100))).isTrue();
    assertThat(isMet(round(1_000, 100), round(4, 100, "timeout"))).isFalse();
  }

  @Test
  void sideApart_isComparedWithTheDirectSideOnTheSameCpus() {
    assertThat(isMetApart(round(99, 40))).isTrue();
    assertThat(isMetApart(round(101, 40))).isFalse();
    assertThat(isMetApart(round(99, 39))).isFalse();
    assertThat(isMetApart(round(99, 40, "timeout"))).isFalse();
  }

  private static boolean isMetApart(CrowdRound endpoint) {
    return isMet(
        BystanderCase.CURSORS,
        Map.of(
            Side.DIRECT, List.of(round(1_000, 100)),
            Side.DIRECT_APART, List.of(round(2_000, 50, "timeout")),
            Side.ENDPOINT_APART, List.of(endpoint)));
  }

  @Test
  void sharedConnections_mayAddHalfToTheDelayOfAnEcho() {
    assertThat(isMetBesideEcho(round(14, 100))).isTrue();
    assertThat(isMetBesideEcho(round(16, 100))).isFalse();
  }

  private static boolean isMetBesideEcho(CrowdRound shared) {
    return isMet(
        BystanderCase.PAGE,
        Map.of(Side.ECHO, List.of(round(10, 100)), Side.SHARED, List.of(shared)));
  }

  @ParameterizedTest
  @EnumSource(names = {"CURSORS", "TOMBSTONES"})
  void firstSeconds_mayTakeAFifthOfTheDirectOnes(BystanderCase load) {
    CrowdRound direct = withOnset(500, round(1_000, 100));
    assertThat(isMet(load, direct, withOnset(99, round(4, 100)))).isTrue();
    assertThat(isMet(load, direct, withOnset(101, round(4, 100)))).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"BUSY_NEIGHBOUR", "ZIPF_NEIGHBOURS"})
  void neighbours_mayTakeATenthOfTheDirectP99_andNeverFail(BystanderCase load) {
    assertThat(isMet(load, round(1_000, 100), withOnset(900, round(99, 100)))).isTrue();
    assertThat(isMet(load, round(1_000, 100), round(101, 100))).isFalse();
    assertThat(isMet(load, round(1_000, 100), round(4, 100, "overloaded"))).isFalse();
  }

  @Test
  void tier_mayTakeAFifthOfTheDirectP99_exceptBesideWriters() {
    assertThat(isMetByTier(BystanderCase.TIER, 150, round(199, 100))).isTrue();
    assertThat(isMetByTier(BystanderCase.TIER, 150, round(201, 100))).isFalse();
    assertThat(isMetByTier(BystanderCase.TIER_WRITERS, 150, round(201, 100))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"TIER", "TIER_WRITERS"})
  void tier_mayDoubleTheP99OfOneNode_andNeverFails(BystanderCase load) {
    assertThat(isMetByTier(load, 20, round(39, 100))).isTrue();
    assertThat(isMetByTier(load, 20, round(41, 100))).isFalse();
    assertThat(isMetByTier(load, 20, round(20, 100, "overloaded"))).isFalse();
  }

  @Test
  void job_mustSpareTheApplication_andKeepItsRate_onBothSides() {
    CrowdRound good = round(29, 100);
    for (Side side : List.of(Side.ENDPOINT, Side.TIER)) {
      assertThat(List.of(good, round(31, 100), round(29, 79)))
          .map(each ->
              isMet(
                  BystanderCase.JOB_READS,
                  Map.of(Side.DIRECT, List.of(round(100, 100)), side, List.of(each))))
          .containsExactly(true, false, false);
    }
  }

  private static boolean isMetByTier(BystanderCase load, long endpointMillis, CrowdRound tier) {
    return isMet(
        load,
        Map.of(
            Side.DIRECT, List.of(round(1_000, 100)),
            Side.ENDPOINT, List.of(round(endpointMillis, 100)),
            Side.TIER, List.of(tier)));
  }

  private static CrowdRound withOnset(long millis, CrowdRound round) {
    return new CrowdRound(
        round.crowd(), round(millis, 0).onset(), round.bystander(), round.failures());
  }

  private static boolean isMet(CrowdRound direct, CrowdRound endpoint) {
    return isMet(BystanderCase.CURSORS, direct, endpoint);
  }

  private static boolean isMet(BystanderCase load, CrowdRound direct, CrowdRound endpoint) {
    return isMet(load, Map.of(Side.DIRECT, List.of(direct), Side.ENDPOINT, List.of(endpoint)));
  }

  private static boolean isMet(BystanderCase load, Map<Side, List<CrowdRound>> sides) {
    var rest = Map.of(Side.DIRECT, List.of(round(4, 0)));
    var results = Map.of(BystanderCase.REST, rest, load, sides);
    return new BystanderReport().build(results).exitStatus() == 0;
  }

  private static CrowdRound round(long millis, long perSecond, String... failures) {
    var recorder = new LatencyHistogram.Recorder();
    recorder.record(millis * 1_000_000);
    LatencyHistogram latencies = recorder.histogram();
    var result =
        new RoundResult(
            perSecond, 0, "", 1_000_000_000, 0, latencies, latencies, new CpuTime(0, 0, 0), 0);
    return new CrowdRound(result, result, result, List.of(failures));
  }
}
