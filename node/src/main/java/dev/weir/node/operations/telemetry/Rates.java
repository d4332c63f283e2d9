package dev.weir.node.operations.telemetry;

/**
 * Traffic per second. A forwarded request counts once, at the node that the client asked.
 *
 * @param requests answers to clients, including errors, and requests of CQL drivers
 * @param clientReads reads of clients and CQL drivers
 * @param databaseReads reads that reached the database
 * @param failed errors other than refusals
 * @param refused requests that were shed because of load
 */
public record Rates(
    long requests, long clientReads, long databaseReads, long failed, long refused) {

  /** No traffic. */
  public static final Rates ZERO = new Rates(0, 0, 0, 0, 0);

  Rates plus(Rates other) {
    return new Rates(
        requests + other.requests,
        clientReads + other.clientReads,
        databaseReads + other.databaseReads,
        failed + other.failed,
        refused + other.refused);
  }
}
