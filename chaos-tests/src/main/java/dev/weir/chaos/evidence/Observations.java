package dev.weir.chaos.evidence;

import java.util.ArrayList;
import java.util.List;

/**
 * Measurements of a run beyond its history. All are optional; the verdict lists the invariants left
 * unchecked. Thread-safe.
 */
public final class Observations {

  private final List<TableAdoption> adoptions = new ArrayList<>();
  private final List<FlightStart> flightStarts = new ArrayList<>();
  private final List<LimitUsage> maxima = new ArrayList<>();
  private final List<RecoveryObservation> recoveries = new ArrayList<>();
  private final List<HotChannelStorm> storms = new ArrayList<>();
  private final List<RetryCounts> retryCounts = new ArrayList<>();
  private final List<QueryUsage> queryUsage = new ArrayList<>();
  private final List<TableAgreement> agreements = new ArrayList<>();
  private final List<SingleFaultPeriod> unnoticed = new ArrayList<>();
  private final List<SingleFaultPeriod> singleFaults = new ArrayList<>();
  private final List<ReplyCounts> replies = new ArrayList<>();
  private final List<CrossRegionCounts> crossRegionCounts = new ArrayList<>();
  private final List<FinalContents> sweeps = new ArrayList<>();
  private final List<IdTimestampDrift> drift = new ArrayList<>();
  private final List<CoalescedReads> coalesceds = new ArrayList<>();
  private final List<RequestOutcomes> outcomes = new ArrayList<>();
  private final List<PageExpectation> inventories = new ArrayList<>();
  private final List<RemoteAnswerCounts> remoteAnswerCounts = new ArrayList<>();

  /** A node took up a range table. */
  public synchronized void adopted(TableAdoption adoption) {
    adoptions.add(adoption);
  }

  /** A node began a flight as the owner of its channel. */
  public synchronized void led(FlightStart flightStart) {
    flightStarts.add(flightStart);
  }

  /** Something with a configured maximum; told once, at the end. */
  public synchronized void limited(LimitUsage usage) {
    maxima.add(usage);
  }

  /** What came after the last heal. */
  public synchronized void recovered(RecoveryObservation recovery) {
    recoveries.add(recovery);
  }

  /** A storm on one channel. */
  public synchronized void stormed(HotChannelStorm storm) {
    storms.add(storm);
  }

  /** What asking led to; told once, at the end. */
  public synchronized void amplified(RetryCounts counts) {
    retryCounts.add(counts);
  }

  /** How many queries some reads took; told once, at the end. */
  public synchronized void queried(QueryUsage some) {
    queryUsage.add(some);
  }

  /** Whether a region's members agreed. */
  public synchronized void agreed(TableAgreement agreement) {
    agreements.add(agreement);
  }

  /** A time of one fault alone. */
  public synchronized void disturbed(SingleFaultPeriod singleFault) {
    singleFaults.add(singleFault);
  }

  /** A time of one fault alone, in which not one call may fail of those that it does not touch. */
  public synchronized void unnoticed(SingleFaultPeriod singleFault) {
    unnoticed.add(singleFault);
  }

  /** What became of requests on connections; told once, at the end. */
  public synchronized void replied(ReplyCounts some) {
    replies.add(some);
  }

  /** What came from other regions; told once, at the end. */
  public synchronized void crossed(CrossRegionCounts some) {
    crossRegionCounts.add(some);
  }

  /** What a channel held at the end. */
  public synchronized void swept(FinalContents finalContents) {
    sweeps.add(finalContents);
  }

  /** How a client dated its messages; told once, at the end. */
  public synchronized void dated(IdTimestampDrift some) {
    drift.add(some);
  }

  /** What became of reads that might share; told once, at the end. */
  public synchronized void shared(CoalescedReads some) {
    coalesceds.add(some);
  }

  /** How callers fared; told once, at the end. */
  public synchronized void served(RequestOutcomes some) {
    outcomes.add(some);
  }

  /** What a page showed to who knows what must be there. */
  public synchronized void listed(PageExpectation some) {
    inventories.add(some);
  }

  /** Which regions answered while none was better than the others. */
  public synchronized void soughtRefuge(RemoteAnswerCounts some) {
    remoteAnswerCounts.add(some);
  }

  public synchronized List<TableAdoption> adoptions() {
    return List.copyOf(adoptions);
  }

  public synchronized List<FlightStart> flightStarts() {
    return List.copyOf(flightStarts);
  }

  public synchronized List<LimitUsage> maxima() {
    return List.copyOf(maxima);
  }

  public synchronized List<RecoveryObservation> recoveries() {
    return List.copyOf(recoveries);
  }

  public synchronized List<HotChannelStorm> storms() {
    return List.copyOf(storms);
  }

  public synchronized List<RetryCounts> counts() {
    return List.copyOf(retryCounts);
  }

  public synchronized List<QueryUsage> usage() {
    return List.copyOf(queryUsage);
  }

  public synchronized List<TableAgreement> agreements() {
    return List.copyOf(agreements);
  }

  public synchronized List<SingleFaultPeriod> unnoticed() {
    return List.copyOf(unnoticed);
  }

  public synchronized List<SingleFaultPeriod> singleFaults() {
    return List.copyOf(singleFaults);
  }

  public synchronized List<ReplyCounts> replies() {
    return List.copyOf(replies);
  }

  public synchronized List<CrossRegionCounts> crossRegionCounts() {
    return List.copyOf(crossRegionCounts);
  }

  public synchronized List<FinalContents> finalContents() {
    return List.copyOf(sweeps);
  }

  public synchronized List<IdTimestampDrift> drift() {
    return List.copyOf(drift);
  }

  public synchronized List<CoalescedReads> coalesceds() {
    return List.copyOf(coalesceds);
  }

  public synchronized List<RequestOutcomes> outcomes() {
    return List.copyOf(outcomes);
  }

  public synchronized List<PageExpectation> inventories() {
    return List.copyOf(inventories);
  }

  public synchronized List<RemoteAnswerCounts> remoteAnswerCounts() {
    return List.copyOf(remoteAnswerCounts);
  }
}
