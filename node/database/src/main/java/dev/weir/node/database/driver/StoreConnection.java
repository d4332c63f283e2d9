package dev.weir.node.database.driver;

import dev.weir.messages.WeirException;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.DnsNames;
import dev.weir.node.foundation.config.Settings;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * How to connect to a region's database.
 *
 * @param takesOnlyDatacenter whether the database's only data centre may replace {@code
 *     localDatacenter}. The open store's connection has the final name
 * @param createFormat the storage format of a new keyspace's message tables; if empty, 2 unless a
 *     replica is down
 */
public record StoreConnection(
    List<NodeAddress> contactPoints,
    String localDatacenter,
    boolean takesOnlyDatacenter,
    String keyspace,
    Map<String, Integer> createReplication,
    OptionalInt createFormat,
    Duration requestTimeout,
    Optional<Login> login,
    Optional<DatabaseTls> tls) {

  private static final int CQL_PORT = 9042;
  private static final int MAX_REPLICAS = 9;
  private static final Pattern KEYSPACE_NAME = Pattern.compile("[a-z][a-z0-9_]{0,47}");

  /**
   * The database takes any text as a name. The length is bounded, because nodes report it to each
   * other.
   */
  public static final Pattern DATACENTER_NAME = Pattern.compile("\\P{Cntrl}{1,255}");

  public static final ConfigSection KEYS = new ConfigSection("Database connection");

  public static final ConfigKey<List<NodeAddress>> CONTACT_POINTS =
      KEYS.addresses(
              "database.contact-points",
              "127.0.0.1:" + CQL_PORT,
              1,
              64,
              "HOST[:PORT]",
              StoreConnection::contactPoint)
          .help("Some nodes of the region's ScyllaDB or Cassandra. The default port is 9042.");
  private static final ConfigKey<String> LOCAL_DATACENTER =
      KEYS.parsed(
              "database.local-datacenter",
              "",
              "at most 255 characters",
              text -> text.isEmpty() ? text : matching(DATACENTER_NAME, text))
          .help(
              "The database's data centre for this region. If empty, the one with the region's"
                  + " name, or else the only one for a node without other regions. A proxy without"
                  + " other regions uses that of its contact points.");
  private static final ConfigKey<String> KEYSPACE =
      KEYS.parsed(
              "database.keyspace",
              "weir",
              "lower-case letters, digits and underscores, a letter first, at most 48",
              text -> matching(KEYSPACE_NAME, text))
          .help("Weir's own keyspace. A proxy needs one only with cql.failover: auto or region.");
  public static final ConfigKey<Map<String, Integer>> CREATE_REPLICATION =
      KEYS.parsed(
              "database.create-replication",
              "",
              "DATACENTER=REPLICAS, … with 1 to " + MAX_REPLICAS + " replicas, or nothing",
              StoreConnection::parseReplication)
          .help("Creates a missing keyspace with this replication. If empty, it must exist.");
  private static final ConfigKey<OptionalInt> FORMAT =
      KEYS.parsed(
              "database.format",
              "",
              "1, 2, or nothing",
              text ->
                  text.isEmpty()
                      ? OptionalInt.empty()
                      : OptionalInt.of(ConfigSection.within(Integer.parseInt(text), 1, 2)))
          .help(
              "The storage format of a new keyspace. If empty, 2, or 1 if a replica in any region"
                  + " is down. To change an existing keyspace, run weir storage upgrade.");
  public static final ConfigKey<String> USERNAME =
      KEYS.text("database.username", "")
          .help("The database user. If empty, the node does not log in.");
  public static final ConfigKey<Optional<Path>> PASSWORD_FILE =
      KEYS.path("database.password-file")
          .help("A file with that user's password on its first line. Read again for each login.");
  private static final ConfigKey<Duration> REQUEST_TIMEOUT =
      KEYS.duration("database.request-timeout", "1s", "50ms", "30s")
          .help(
              "The timeout of one statement of the message store. A nearer request deadline"
                  + " shortens it. Raise it if healthy statements time out. Above 1 s, it delays"
                  + " detecting a frozen database node.");
  public static final ConfigKey<Duration> WAIT =
      KEYS.duration("database.wait", "60s", "0s", "1h")
          .help(
              "How long a starting node waits for the database. It then exits, or with"
                  + " regions.peers serves through another region. If only its keyspace is"
                  + " unavailable, it serves CQL. Raise it if the database starts with the node"
                  + " and takes longer.");

  /**
   * Database credentials. {@code toString} omits the password.
   *
   * @param file the source of {@code password}, which may hold a newer one
   */
  public record Login(String username, String password, Optional<Path> file) {
    public Login(String username, String password) {
      this(username, password, Optional.empty());
    }

    /** Reads the file again, unless it is a pipe or is just being replaced. Blocks. */
    String currentPassword() {
      try {
        return file.filter(Files::isRegularFile).isEmpty()
            ? password
            : Settings.firstLineOf(file.orElseThrow());
      } catch (IOException | NoSuchElementException _) {
        return password;
      }
    }

    /** Returns the current credentials as SASL PLAIN sends them. Blocks. */
    public ByteBuffer saslToken() {
      return StandardCharsets.UTF_8.encode("\0" + username + "\0" + currentPassword());
    }

    @Override
    public String toString() {
      return "Login[" + username + "]";
    }
  }

  /** Checks the names for every caller, because they become part of CQL statements. */
  public StoreConnection {
    contactPoints = List.copyOf(contactPoints);
    createReplication = Map.copyOf(createReplication);
    matching(KEYSPACE_NAME, keyspace);
    matching(DATACENTER_NAME, localDatacenter);
    createReplication.keySet().forEach(datacenter -> matching(DATACENTER_NAME, datacenter));
  }

  /**
   * Reads the {@link #KEYS} and those of {@link DatabaseTls}. Blocks while it reads files.
   *
   * @param isOnlyRegion false if the database's only data centre may belong to another region
   * @param prompt asks for a password that has no file; may return empty
   */
  public static StoreConnection read(
      Settings settings, Region region, boolean isOnlyRegion, Supplier<Optional<String>> prompt) {
    String datacenter = settings.get(LOCAL_DATACENTER);

    return new StoreConnection(
        settings.get(CONTACT_POINTS),
        datacenter.isEmpty() ? region.name() : datacenter,
        datacenter.isEmpty() && isOnlyRegion,
        settings.get(KEYSPACE),
        settings.get(CREATE_REPLICATION),
        settings.get(FORMAT),
        settings.get(REQUEST_TIMEOUT),
        readLogin(settings, prompt),
        DatabaseTls.read(settings));
  }

  private static Optional<Login> readLogin(Settings settings, Supplier<Optional<String>> prompt) {
    String username = settings.get(USERNAME);
    if (username.isEmpty()) {
      return Optional.empty();
    }
    Optional<Path> file = settings.get(PASSWORD_FILE);
    Optional<String> typed = file.isEmpty() ? prompt.get() : Optional.empty();
    return typed
        .or(() -> settings.password(PASSWORD_FILE))
        .map(password -> new Login(username, password, file));
  }

  /**
   * Parses a database's address, whose port defaults to {@value #CQL_PORT}.
   *
   * @throws IllegalArgumentException unless the text is HOST[:PORT], with IPv6 in brackets
   */
  public static NodeAddress contactPoint(String text) {
    return DnsNames.withDefaultPort(text, CQL_PORT);
  }

  private static String matching(Pattern pattern, String name) {
    if (!pattern.matcher(name).matches()) {
      throw new IllegalArgumentException("'%s' does not match %s".formatted(name, pattern));
    }
    return name;
  }

  private static Map<String, Integer> parseReplication(String text) {
    Map<String, Integer> replication = new TreeMap<>();
    // A comma ends an entry only after its number, because a name may contain one.
    for (String entry : ConfigSection.split(text, "(?<=^|=[\\s\\d,]{1,16}),")) {
      int sign = ConfigSection.within(entry.lastIndexOf('='), 1, entry.length());
      int replicas = Integer.parseInt(entry.substring(sign + 1).strip());
      replication.put(
          matching(DATACENTER_NAME, entry.substring(0, sign).strip()),
          ConfigSection.within(replicas, 1, MAX_REPLICAS));
    }
    return replication;
  }

  /** Default settings for an existing keyspace. */
  public static StoreConnection of(
      List<NodeAddress> contactPoints, String localDatacenter, String keyspace) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        false,
        keyspace,
        Map.of(),
        FORMAT.defaultValue(),
        REQUEST_TIMEOUT.defaultValue(),
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Returns a copy whose local data centre is one of the database's.
   *
   * @throws WeirException {@code CONFIG_INVALID} with their names, if none fits
   */
  StoreConnection among(Set<String> datacenters) {
    var names = new TreeSet<>(datacenters);
    // Replicas in a further data centre show that the database is still incomplete.
    boolean takesOnly =
        takesOnlyDatacenter && names.size() == 1 && names.containsAll(createReplication.keySet());

    String name = takesOnly ? names.first() : localDatacenter;
    if (!names.contains(name)) {
      throw new ConnectErrors(this).noSuchDatacenter(names);
    }
    return new StoreConnection(
        contactPoints,
        name,
        false,
        keyspace,
        createReplication,
        createFormat,
        requestTimeout,
        login,
        tls);
  }

  /** Returns a copy that creates a missing keyspace with this replication. */
  public StoreConnection creating(Map<String, Integer> replication) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        takesOnlyDatacenter,
        keyspace,
        replication,
        createFormat,
        requestTimeout,
        login,
        tls);
  }

  /** Returns a copy that starts a keyspace without tables in this storage format. */
  public StoreConnection creatingFormat(int format) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        takesOnlyDatacenter,
        keyspace,
        createReplication,
        OptionalInt.of(format),
        requestTimeout,
        login,
        tls);
  }

  public StoreConnection timingOutAfter(Duration timeout) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        takesOnlyDatacenter,
        keyspace,
        createReplication,
        createFormat,
        timeout,
        login,
        tls);
  }

  public StoreConnection as(Login user) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        takesOnlyDatacenter,
        keyspace,
        createReplication,
        createFormat,
        requestTimeout,
        Optional.of(user),
        tls);
  }

  public StoreConnection encryptedBy(DatabaseTls encryption) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        takesOnlyDatacenter,
        keyspace,
        createReplication,
        createFormat,
        requestTimeout,
        login,
        Optional.of(encryption));
  }
}
