package dev.weir.client.transport;

import dev.weir.messages.Payload;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How to connect to the nodes of one region.
 *
 * @param region nodes of any other region are rejected; empty to accept every region
 * @param contacts addresses that stay in the pool regardless of the range table
 * @param name the client's name in the nodes' logs
 * @param plaintextCredentials whether credentials would travel without TLS
 * @param self the local node, if the region's nodes are its peers
 */
public record RegionSettings(
    Optional<Region> region,
    List<NodeAddress> contacts,
    String name,
    Optional<Supplier<Payload>> credentials,
    boolean plaintextCredentials,
    Timing timing,
    Optional<NodeId> self) {

  /** More than twice the round-trip time between any two regions of the world. */
  private static final Duration MIN_REMOTE_SUSPECT_AFTER = Duration.ofSeconds(1);

  /** For a node's link to another region, which has no credentials. */
  static RegionSettings link(Region region, List<NodeAddress> contacts, Timing timing) {
    return new RegionSettings(
            Optional.empty(),
            List.of(),
            "region-link",
            Optional.empty(),
            false,
            timing,
            Optional.empty())
        .forRemote(region, contacts);
  }

  static RegionSettings peers(PeersConfig config) {
    return new RegionSettings(
        Optional.empty(),
        List.of(),
        config.self().name(),
        Optional.empty(),
        /* plaintextCredentials= */ false,
        config.timing(),
        Optional.of(config.self()));
  }

  /** Returns the same client's settings for another region. */
  public RegionSettings forRemote(Region remote, List<NodeAddress> remoteContacts) {
    Duration suspectAfter =
        Collections.max(List.of(timing.suspectAfter(), MIN_REMOTE_SUSPECT_AFTER));
    return new RegionSettings(
        Optional.of(remote),
        List.copyOf(remoteContacts),
        name,
        credentials,
        plaintextCredentials,
        timing.withDetection(timing.pingInterval(), suspectAfter),
        Optional.empty());
  }

  /**
   * A peer stays connected to all members, and gets range tables from its own node. Other clients
   * connect on demand and subscribe to the tables.
   */
  boolean isPeer() {
    return self.isPresent();
  }

  boolean hasCredentials() {
    return credentials.isPresent();
  }

  Payload currentCredentials() {
    return credentials.map(Supplier::get).orElse(Payload.EMPTY);
  }
}
