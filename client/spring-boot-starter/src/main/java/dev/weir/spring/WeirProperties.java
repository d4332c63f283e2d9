package dev.weir.spring;

import dev.weir.client.ClientConfig;
import java.io.File;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The {@code weir.*} properties. An unknown one fails the start, because a misspelt {@code tls}
 * would send the token in plaintext.
 *
 * @param enabled Whether to create the client.
 * @param contacts Nodes of the local region as HOST:PORT, in order of preference. Required.
 * @param regions Remote regions in failover order, each with a name and contacts.
 * @param name Name of the client in the nodes' logs. Defaults to spring.application.name.
 * @param timeout Default request timeout, from 1 ms to 60 s.
 * @param failFast Whether the start waits for a node, and fails if none accepts the client.
 * @param readSharing Whether identical concurrent reads are coalesced into one request.
 * @param token Access token.
 * @param tokenFile File with the access token. The client follows its changes.
 */
@ConfigurationProperties(prefix = "weir", ignoreUnknownFields = false)
record WeirProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<String> contacts,
    @DefaultValue List<RemoteRegion> regions,
    @Nullable String name,
    @DefaultValue("5s") Duration timeout,
    @DefaultValue("true") boolean failFast,
    @DefaultValue("true") boolean readSharing,
    @Nullable String token,
    @Nullable File tokenFile,
    @DefaultValue TlsSettings tls,
    @DefaultValue Connecting connecting,
    @DefaultValue Limits limits) {

  /**
   * A region to fail over to.
   *
   * @param name Name of the region, as configured on its nodes.
   * @param contacts Nodes of the region as HOST:PORT.
   */
  record RemoteRegion(@DefaultValue("") String name, @DefaultValue List<String> contacts) {}

  /**
   * TLS from PEM files or from an SSL bundle.
   *
   * @param enabled Whether to use TLS. Defaults to true if another TLS property is set.
   * @param ca PEM file with the trusted authorities. Defaults to those of the JDK.
   * @param certificate PEM file with the client's certificate chain.
   * @param key PEM file with the certificate's private key.
   * @param bundle Name of an SSL bundle to use instead of the files.
   */
  record TlsSettings(
      @Nullable Boolean enabled,
      @Nullable File ca,
      @Nullable File certificate,
      @Nullable File key,
      @Nullable String bundle) {

    boolean hasFiles() {
      return ca != null || certificate != null || key != null;
    }

    boolean inUse() {
      return enabled != null ? enabled : hasFiles() || bundle != null;
    }
  }

  /**
   * See {@link ClientConfig.Connecting}.
   *
   * @param timeout Time that the start waits for the first node.
   * @param attemptTimeout Time that one node may take to accept the client.
   * @param minBackoff Upper bound of the first random reconnect delay.
   * @param maxBackoff Upper bound of later reconnect delays.
   * @param pingInterval Idle time before a ping.
   * @param suspectAfter Silence after which a node's pending requests go to other nodes.
   */
  record Connecting(
      @DefaultValue("5s") Duration timeout,
      @DefaultValue("2s") Duration attemptTimeout,
      @DefaultValue("100ms") Duration minBackoff,
      @DefaultValue("3s") Duration maxBackoff,
      @DefaultValue("10s") Duration pingInterval,
      @DefaultValue("200ms") Duration suspectAfter) {

    ClientConfig.Connecting toConfig() {
      return new ClientConfig.Connecting(
          timeout, attemptTimeout, minBackoff, maxBackoff, pingInterval, suspectAfter);
    }
  }

  /**
   * See {@link ClientConfig.Limits}.
   *
   * @param inFlight Maximum number of requests that are sent or queued.
   * @param bytesInFlight Maximum total size of the requests in flight.
   * @param tries Maximum attempts per request when connections break or stall.
   */
  record Limits(
      @DefaultValue("4096") int inFlight,
      @DefaultValue("64MB") DataSize bytesInFlight,
      @DefaultValue("3") int tries) {

    ClientConfig.Limits toConfig() {
      long bytes = bytesInFlight.toBytes();
      if (bytes != (int) bytes) {
        throw new IllegalArgumentException(
            "bytes-in-flight is %s, not within 2MB..1GB".formatted(bytesInFlight));
      }
      return new ClientConfig.Limits(inFlight, (int) bytes, tries);
    }
  }

  /** Omits the token, so the result is safe to log. */
  @Override
  public String toString() {
    return "WeirProperties[contacts=%s, regions=%s]".formatted(contacts, regions);
  }
}
