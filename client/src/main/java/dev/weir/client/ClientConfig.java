package dev.weir.client;

import dev.weir.client.protocol.Query;
import dev.weir.client.tls.Tls;
import dev.weir.client.transport.RegionSettings;
import dev.weir.client.transport.RequestLimits;
import dev.weir.client.transport.SystemPlatform;
import dev.weir.client.transport.Timing;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client's contact points, timeouts and limits. Immutable: start with {@link #of} and use the
 * {@code with} methods.
 *
 * <pre>{@code
 * ClientConfig.of("eu-1:7400", "eu-2:7400")
 *     .withRegion("us", "us-1:7400", "us-2:7400")
 *     .withRegion("ap", "ap-1:7400")
 * }</pre>
 *
 * @param contacts nodes of the local region, in order of preference; 1 to {@value #MAX_CONTACTS}
 * @param elsewhere remote regions in failover order; at most {@value #MAX_ELSEWHERE}, none by
 *     default
 * @param name the client's name in the nodes' logs; at most 64 characters, "java" by default
 * @param security TLS and credentials; none by default
 * @param timeout the default request timeout; 1 ms to 60 s, 5 s by default
 * @param connecting connection timeouts and failure detection
 * @param limits limits on requests in flight
 * @param callbacks completes the returned stages, and so runs their callbacks. The default pool
 *     grows to 64 threads. {@code Runnable::run} is faster but runs on the event loop, so its
 *     callbacks must never block
 */
public record ClientConfig(
    List<NodeAddress> contacts,
    List<Elsewhere> elsewhere,
    String name,
    Security security,
    Duration timeout,
    Connecting connecting,
    Limits limits,
    Executor callbacks) {

  /** The default request timeout. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  /** The maximum number of contact points per region. */
  public static final int MAX_CONTACTS = 64;

  /** The maximum number of remote regions. */
  public static final int MAX_ELSEWHERE = 7;

  private static final Duration MILLISECOND = Duration.ofMillis(1);

  /**
   * Connection timeouts and failure detection.
   *
   * @param timeout how long {@link WeirClient#connect} waits for the first node; 1 ms to 60 s, 5 s
   *     by default
   * @param attemptTimeout how long one node may take to connect and answer HELLO; 1 ms to 60 s, 2 s
   *     by default
   * @param minBackoff upper bound of the first random reconnect delay; 1 ms to 60 s, 100 ms by
   *     default
   * @param maxBackoff the bound doubles with each failure up to this value; {@code minBackoff} to
   *     60 s, 3 s by default
   * @param pingInterval idle time before a ping; two unanswered pings close the connection. After a
   *     request times out, pings are ten times as frequent. 10 ms to 10 min, 10 s by default
   * @param suspectAfter a node with pending requests is suspect after this much silence, including
   *     an unanswered ping. Its requests go to other nodes until it responds. Choose more than
   *     twice the round-trip time; 10 ms to 60 s, 200 ms by default
   */
  public record Connecting(
      Duration timeout,
      Duration attemptTimeout,
      Duration minBackoff,
      Duration maxBackoff,
      Duration pingInterval,
      Duration suspectAfter) {

    private static final Duration MINUTE = Duration.ofSeconds(60);

    /** Defaults for a data centre network. */
    public static final Connecting DEFAULT =
        new Connecting(
            Duration.ofSeconds(5),
            Timing.DEFAULT.attemptTimeout(),
            Timing.DEFAULT.minBackoff(),
            Timing.DEFAULT.maxBackoff(),
            Timing.DEFAULT.pingInterval(),
            Timing.DEFAULT.suspectAfter());

    public Connecting {
      List<String> problems = new ArrayList<>();
      checkWithin("connecting.timeout", timeout, MILLISECOND, MINUTE, problems);
      checkWithin("connecting.attemptTimeout", attemptTimeout, MILLISECOND, MINUTE, problems);
      checkWithin("connecting.minBackoff", minBackoff, MILLISECOND, MINUTE, problems);
      checkWithin("connecting.maxBackoff", maxBackoff, minBackoff, MINUTE, problems);
      checkWithin(
          "connecting.pingInterval",
          pingInterval,
          Duration.ofMillis(10),
          Duration.ofMinutes(10),
          problems);
      checkWithin("connecting.suspectAfter", suspectAfter, Duration.ofMillis(10), MINUTE, problems);
      throwIfAny(problems);
    }

    Timing timing() {
      return new Timing(attemptTimeout, minBackoff, maxBackoff, pingInterval, suspectAfter);
    }
  }

  /**
   * How client and nodes authenticate each other.
   *
   * @param tls authenticates the nodes, and the client if it has a certificate; empty for plaintext
   * @param credentials supplies the current credentials; an empty payload if the nodes require
   *     none, or only a certificate
   */
  public record Security(Optional<Tls> tls, Supplier<Payload> credentials) {

    @SuppressWarnings("UnnecessaryLambda") // Its identity says that the client has none.
    private static final Supplier<Payload> NO_CREDENTIALS = () -> Payload.EMPTY;

    /** No TLS and no credentials, for loopback or closed test networks. */
    public static final Security NONE = new Security(Optional.empty(), NO_CREDENTIALS);

    private static final int MAX_CREDENTIALS = 3 << 10;

    /** Empty if the client has none. */
    private Optional<Supplier<Payload>> checkedCredentials() {
      return credentials.equals(NO_CREDENTIALS)
          ? Optional.empty()
          : Optional.of(() -> requireBounds(credentials.get()));
    }

    private static Payload requireBounds(Payload credentials) {
      List<String> problems = new ArrayList<>();
      checkWithin("credentials' size", credentials.size(), 0, MAX_CREDENTIALS, problems);
      throwIfAny(problems);
      return credentials;
    }
  }

  /**
   * Limits on one client's requests. Excess requests fail immediately with TOO_MANY_REQUESTS.
   *
   * @param inFlight requests that are sent or queued; 1 to 1,000,000, 4,096 by default
   * @param bytesInFlight total size of their frames; 2 MiB to 1 GiB, 64 MiB by default
   * @param tries maximum attempts per request when connections break or stall; 1 to 10, 3 by
   *     default
   */
  public record Limits(int inFlight, int bytesInFlight, int tries) {

    /** Defaults for one process of a service. */
    public static final Limits DEFAULT =
        new Limits(
            RequestLimits.DEFAULT.inFlight(),
            RequestLimits.DEFAULT.bytesInFlight(),
            RequestLimits.DEFAULT.tries());

    public Limits {
      List<String> problems = new ArrayList<>();
      checkWithin("limits.inFlight", inFlight, 1, 1_000_000, problems);
      checkWithin("limits.bytesInFlight", bytesInFlight, 2 << 20, 1 << 30, problems);
      checkWithin("limits.tries", tries, 1, 10, problems);
      throwIfAny(problems);
    }
  }

  /**
   * Validates all values.
   *
   * @throws WeirException CONFIG_INVALID, listing every invalid value
   */
  public ClientConfig {
    contacts = List.copyOf(contacts);
    List<String> problems = new ArrayList<>();
    checkWithin("contacts", contacts.size(), 1, MAX_CONTACTS, problems);
    for (NodeAddress contact : contacts) {
      if (contact.port() == 0) {
        problems.add("contact %s has no port".formatted(contact));
      }
    }
    elsewhere = List.copyOf(elsewhere);
    checkWithin("elsewhere", elsewhere.size(), 0, MAX_ELSEWHERE, problems);
    checkDistinct(contacts, elsewhere, problems);
    checkWithin("name's length", name.length(), 0, Query.Hello.MAX_NAME, problems);
    checkWithin("timeout", timeout, MILLISECOND, Deadline.MAX, problems);
    throwIfAny(problems);
  }

  /**
   * Returns the default configuration for these contact points.
   *
   * @param contacts each {@code HOST:PORT} or {@code [IPV6]:PORT}
   * @throws WeirException CONFIG_INVALID
   */
  public static ClientConfig of(String... contacts) {
    try {
      return of(Arrays.stream(contacts).map(NodeAddress::parse).toList());
    } catch (IllegalArgumentException e) {
      throw new WeirException(ErrorCode.CONFIG_INVALID, String.valueOf(e.getMessage()), e);
    }
  }

  /** Returns the default configuration for these contact points. */
  public static ClientConfig of(List<NodeAddress> contacts) {
    return new ClientConfig(
        contacts,
        List.of(),
        "java",
        Security.NONE,
        DEFAULT_TIMEOUT,
        Connecting.DEFAULT,
        Limits.DEFAULT,
        SystemPlatform.CALLBACKS);
  }

  /**
   * Returns a copy with a remote region appended to the failover order.
   *
   * @param region the region's name, as configured on its nodes
   * @param contacts its contact points, each {@code HOST:PORT} or {@code [IPV6]:PORT}
   * @throws WeirException CONFIG_INVALID
   */
  public ClientConfig withRegion(String region, String... contacts) {
    try {
      return withRegion(
          new Elsewhere(
              new Region(region), Arrays.stream(contacts).map(NodeAddress::parse).toList()));
    } catch (IllegalArgumentException e) {
      throw new WeirException(ErrorCode.CONFIG_INVALID, String.valueOf(e.getMessage()), e);
    }
  }

  /** Returns a copy with a remote region appended to the failover order. */
  public ClientConfig withRegion(Elsewhere another) {
    List<Elsewhere> more = Stream.concat(elsewhere.stream(), Stream.of(another)).toList();
    return new ClientConfig(contacts, more, name, security, timeout, connecting, limits, callbacks);
  }

  /** Returns a copy with another name for the nodes' logs. */
  public ClientConfig withName(String name) {
    return new ClientConfig(
        contacts, elsewhere, name, security, timeout, connecting, limits, callbacks);
  }

  /**
   * Returns a copy that encrypts its connections and verifies the nodes' certificates.
   *
   * <pre>{@code
   * config.withTls(Tls.trusting(Path.of("ca.pem")))
   * }</pre>
   */
  public ClientConfig withTls(Tls tls) {
    return withSecurity(new Security(Optional.of(tls), security.credentials()));
  }

  /**
   * Returns a copy with fixed credentials.
   *
   * @param credentials for example an access token; at most 3 KiB. Beyond loopback, they need
   *     {@link #withTls}
   */
  public ClientConfig withCredentials(Payload credentials) {
    Payload checked = Security.requireBounds(credentials);
    return withCredentials(() -> checked);
  }

  /**
   * Returns a copy with rotating credentials. Open connections send new credentials within a
   * second.
   *
   * @param credentials called often and on the event loop, so it must return quickly; {@link
   *     TokenFile} reads them from a file
   */
  public ClientConfig withCredentials(Supplier<Payload> credentials) {
    return withSecurity(new Security(security.tls(), credentials));
  }

  /** Returns a copy with other security settings. */
  public ClientConfig withSecurity(Security security) {
    return new ClientConfig(
        contacts, elsewhere, name, security, timeout, connecting, limits, callbacks);
  }

  /** Returns a copy with another default request timeout. */
  public ClientConfig withTimeout(Duration timeout) {
    return new ClientConfig(
        contacts, elsewhere, name, security, timeout, connecting, limits, callbacks);
  }

  /** Returns a copy with other connection settings. */
  public ClientConfig withConnecting(Connecting connecting) {
    return new ClientConfig(
        contacts, elsewhere, name, security, timeout, connecting, limits, callbacks);
  }

  /** Returns a copy with other limits. */
  public ClientConfig withLimits(Limits limits) {
    return new ClientConfig(
        contacts, elsewhere, name, security, timeout, connecting, limits, callbacks);
  }

  /** Returns a copy with another callback executor. */
  public ClientConfig withCallbacks(Executor callbacks) {
    return withExecutor(TraceSource.withCallbacks(this.callbacks, callbacks));
  }

  /**
   * Returns a copy that sends the application's trace context with each sampled request. {@link
   * #callbacks} then returns a wrapper of the configured executor.
   *
   * @param traceparent returns the current W3C {@code traceparent} header, or null. It runs once
   *     per call, on the calling thread, and must be fast. If it throws, or the header is malformed
   *     or not sampled, the request goes without a context
   */
  public ClientConfig withTrace(Supplier<? extends @Nullable String> traceparent) {
    return withExecutor(TraceSource.withSource(callbacks, traceparent));
  }

  private ClientConfig withExecutor(Executor executor) {
    return new ClientConfig(
        contacts, elsewhere, name, security, timeout, connecting, limits, executor);
  }

  /** The local region, then the remote regions in failover order. */
  List<RegionSettings> regions() {
    var local =
        new RegionSettings(
            Optional.empty(),
            contacts,
            name,
            security.checkedCredentials(),
            security.tls().isEmpty(),
            connecting.timing(),
            Optional.empty());
    return Stream.concat(
            Stream.of(local),
            elsewhere.stream().map(each -> local.forRemote(each.region(), each.contacts())))
        .toList();
  }

  RequestLimits requestLimits() {
    return new RequestLimits(limits.inFlight(), limits.bytesInFlight(), limits.tries());
  }

  /** Omits the credentials, so the result is safe to log. */
  @Override
  public String toString() {
    return "ClientConfig[contacts=%s, elsewhere=%s, name=%s, timeout=%s, %s, %s]"
        .formatted(contacts, elsewhere, name, timeout, connecting, limits);
  }

  /** Rejects duplicate regions and nodes, because failover would return to the one that failed. */
  private static void checkDistinct(
      List<NodeAddress> contacts, List<Elsewhere> elsewhere, List<String> problems) {
    Set<Region> regions = new HashSet<>();
    Set<NodeAddress> taken = new HashSet<>(contacts);
    for (Elsewhere other : elsewhere) {
      if (!regions.add(other.region())) {
        problems.add("region %s is named twice".formatted(other.region()));
      }
      for (NodeAddress contact : new LinkedHashSet<>(other.contacts())) {
        if (!taken.add(contact)) {
          problems.add("contact %s is named for two regions".formatted(contact));
        }
      }
    }
  }

  private static <T extends Comparable<T>> void checkWithin(
      String name, T value, T min, T max, List<String> problems) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      problems.add("%s is %s, not within %s..%s".formatted(name, value, min, max));
    }
  }

  private static void throwIfAny(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new WeirException(ErrorCode.CONFIG_INVALID, String.join("; ", problems));
    }
  }
}
