package dev.weir.chaos.evidence;

import java.util.ArrayList;
import java.util.List;

/**
 * Measurements of a run beyond its history. All are optional; the verdict lists the invariants left
 * unchecked. Thread-safe.
 */
public final class Observations {

  private final List<Adoption> adoptions = new ArrayList<>();
  private final List<Lead> leads = new ArrayList<>();
  private final List<Maximum> maxima = new ArrayList<>();
  private final List<Recovery> recoveries = new ArrayList<>();
  private final List<Storm> storms = new ArrayList<>();
  private final List<Amplification> amplifications = new ArrayList<>();
  private final List<Queries> queries = new ArrayList<>();
  private final List<Agreement> agreements = new ArrayList<>();
  private final List<SingleFault> unnoticed = new ArrayList<>();
  private final List<SingleFault> singleFaults = new ArrayList<>();
  private final List<Replies> replies = new ArrayList<>();
  private final List<Crossings> crossings = new ArrayList<>();
  private final List<Sweep> sweeps = new ArrayList<>();
  private final List<Dates> dates = new ArrayList<>();
  private final List<Sharing> sharings = new ArrayList<>();
  private final List<Service> services = new ArrayList<>();
  private final List<Inventory> inventories = new ArrayList<>();
  private final List<Refuge> refuges = new ArrayList<>();

  /** A node took up a range table. */
  public synchronized void adopted(Adoption adoption) {
    adoptions.add(adoption);
  }

  /** A node began a flight as the owner of its channel. */
  public synchronized void led(Lead lead) {
    leads.add(lead);
  }

  /** Something with a configured maximum; told once, at the end. */
  public synchronized void limited(Maximum maximum) {
    maxima.add(maximum);
  }

  /** What came after the last heal. */
  public synchronized void recovered(Recovery recovery) {
    recoveries.add(recovery);
  }

  /** A storm on one channel. */
  public synchronized void stormed(Storm storm) {
    storms.add(storm);
  }

  /** What asking led to; told once, at the end. */
  public synchronized void amplified(Amplification amplification) {
    amplifications.add(amplification);
  }

  /** How many queries some reads took; told once, at the end. */
  public synchronized void queried(Queries some) {
    queries.add(some);
  }

  /** Whether a region's members agreed. */
  public synchronized void agreed(Agreement agreement) {
    agreements.add(agreement);
  }

  /** A time of one fault alone. */
  public synchronized void disturbed(SingleFault singleFault) {
    singleFaults.add(singleFault);
  }

  /** A time of one fault alone, in which not one call may fail of those that it does not touch. */
  public synchronized void unnoticed(SingleFault singleFault) {
    unnoticed.add(singleFault);
  }

  /** What became of requests on connections; told once, at the end. */
  public synchronized void replied(Replies some) {
    replies.add(some);
  }

  /** What came from other regions; told once, at the end. */
  public synchronized void crossed(Crossings some) {
    crossings.add(some);
  }

  /** What a channel held at the end. */
  public synchronized void swept(Sweep sweep) {
    sweeps.add(sweep);
  }

  /** How a client dated its messages; told once, at the end. */
  public synchronized void dated(Dates some) {
    dates.add(some);
  }

  /** What became of reads that might share; told once, at the end. */
  public synchronized void shared(Sharing some) {
    sharings.add(some);
  }

  /** How callers fared; told once, at the end. */
  public synchronized void served(Service some) {
    services.add(some);
  }

  /** What a page showed to who knows what must be there. */
  public synchronized void listed(Inventory some) {
    inventories.add(some);
  }

  /** Which regions answered while none was better than the others. */
  public synchronized void soughtRefuge(Refuge some) {
    refuges.add(some);
  }

  public synchronized List<Adoption> adoptions() {
    return List.copyOf(adoptions);
  }

  public synchronized List<Lead> leads() {
    return List.copyOf(leads);
  }

  public synchronized List<Maximum> maxima() {
    return List.copyOf(maxima);
  }

  public synchronized List<Recovery> recoveries() {
    return List.copyOf(recoveries);
  }

  public synchronized List<Storm> storms() {
    return List.copyOf(storms);
  }

  public synchronized List<Amplification> amplifications() {
    return List.copyOf(amplifications);
  }

  public synchronized List<Queries> queries() {
    return List.copyOf(queries);
  }

  public synchronized List<Agreement> agreements() {
    return List.copyOf(agreements);
  }

  public synchronized List<SingleFault> unnoticed() {
    return List.copyOf(unnoticed);
  }

  public synchronized List<SingleFault> singleFaults() {
    return List.copyOf(singleFaults);
  }

  public synchronized List<Replies> replies() {
    return List.copyOf(replies);
  }

  public synchronized List<Crossings> crossings() {
    return List.copyOf(crossings);
  }

  public synchronized List<Sweep> sweeps() {
    return List.copyOf(sweeps);
  }

  public synchronized List<Dates> dates() {
    return List.copyOf(dates);
  }

  public synchronized List<Sharing> sharings() {
    return List.copyOf(sharings);
  }

  public synchronized List<Service> services() {
    return List.copyOf(services);
  }

  public synchronized List<Inventory> inventories() {
    return List.copyOf(inventories);
  }

  public synchronized List<Refuge> refuges() {
    return List.copyOf(refuges);
  }
}
