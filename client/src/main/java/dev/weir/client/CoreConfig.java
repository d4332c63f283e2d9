package dev.weir.client;

import dev.weir.messages.Payload;
import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the engine beneath a {@link WeirClient}, {@link Peers} and a {@link RegionLink} is told of
 * them.
 *
 * @param regionSettings the home region first, then the others in the order of failover
 * @param limits how much may be under way
 * @param waits whether a request waits for a connection while there is none, until its deadline;
 *     else it fails at once, and as soon as all who were sent it are silent
 */
record CoreConfig(List<RegionSettings> regionSettings, ClientConfig.Limits limits, boolean waits) {

  /** Often enough to know within seconds that a link with nothing to carry is broken. */
  private static final Duration LINK_PINGS = Duration.ofSeconds(2);

  /** Once, and once more on another node: then it is time for another region. */
  private static final int LINK_TRIES = 2;

  static CoreConfig of(ClientConfig config) {
    Supplier<Payload> credentials = config.security().credentials();
    List<RegionSettings> regionSettings = new ArrayList<>();
    regionSettings.add(
        new RegionSettings(
            Optional.empty(),
            config.contacts(),
            config.name(),
            credentials,
            config.connecting(),
            Optional.empty()));
    for (Elsewhere other : config.elsewhere()) {
      regionSettings.add(placeOf(other, config.name(), credentials, config.connecting()));
    }
    return new CoreConfig(List.copyOf(regionSettings), config.limits(), true);
  }

  static CoreConfig of(PeersConfig config) {
    RegionSettings settings =
        new RegionSettings(
            Optional.empty(),
            List.of(),
            config.self().name(),
            ClientConfig.Security.NO_CREDENTIALS,
            config.connecting(),
            Optional.of(config.self()));
    return new CoreConfig(List.of(settings), config.limits(), false);
  }

  /** A link from a node to another region. */
  static CoreConfig of(Elsewhere other) {
    ClientConfig.Connecting usual = ClientConfig.Connecting.DEFAULT;
    ClientConfig.Connecting connecting =
        new ClientConfig.Connecting(
            usual.timeout(),
            usual.attemptTimeout(),
            usual.minBackoff(),
            usual.maxBackoff(),
            LINK_PINGS,
            usual.suspectAfter());
    return linkTo(other, connecting);
  }

  static CoreConfig linkTo(Elsewhere other, ClientConfig.Connecting connecting) {
    ClientConfig.Limits usual = ClientConfig.Limits.DEFAULT;
    return new CoreConfig(
        List.of(placeOf(other, "region-link", ClientConfig.Security.NO_CREDENTIALS, connecting)),
        new ClientConfig.Limits(usual.inFlight(), usual.bytesInFlight(), LINK_TRIES),
        false);
  }

  /** Where nodes may be reached, in all regions. */
  List<NodeAddress> contacts() {
    return regionSettings.stream().flatMap(settings -> settings.contacts().stream()).toList();
  }

  private static RegionSettings placeOf(
      Elsewhere other,
      String name,
      Supplier<Payload> credentials,
      ClientConfig.Connecting connecting) {
    return new RegionSettings(
        Optional.of(other.region()),
        other.contacts(),
        name,
        credentials,
        RegionSettings.farAway(connecting),
        Optional.empty());
  }
}
