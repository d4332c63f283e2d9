package dev.weir.node;

import dev.weir.client.tls.Tls;
import dev.weir.messages.Durability;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.config.Settings;
import dev.weir.node.store.DatabaseTls;
import dev.weir.node.store.ReadLimits;
import dev.weir.node.store.StoreConnection;
import dev.weir.node.store.WriteLimits;
import dev.weir.topology.NodeAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The keys {@code database.*}: where the messages are kept, and what a request may cost there. */
final class DatabaseConfigKeys {

  static final ConfigKey<List<NodeAddress>> CONTACT_POINTS =
      ConfigKeys.list(
          "database.contact-points",
          "127.0.0.1:9042",
          "HOST:PORT, HOST:PORT, …; 1 to " + StoreConnection.MAX_CONTACT_POINTS,
          "Some nodes of the region's Scylla or Cassandra.",
          NodeAddress::parse,
          addresses ->
              !addresses.isEmpty() && addresses.size() <= StoreConnection.MAX_CONTACT_POINTS);

  static final ConfigKey<String> LOCAL_DATACENTER =
      ConfigKeys.of(
          "database.local-datacenter",
          "",
          "letters, digits, dots, hyphens and underscores, at most 64",
          "The region's data centre in the database; the region's name if empty.",
          text -> checked(text, text.isEmpty() || StoreConnection.isDatacenter(text)));

  static final ConfigKey<String> KEYSPACE =
      ConfigKeys.of(
          "database.keyspace",
          "weir",
          "lower-case letters, digits and underscores, a letter first, at most 48",
          "The keyspace that holds the messages.",
          text -> checked(text, StoreConnection.isKeyspace(text)));

  static final ConfigKey<Map<String, Integer>> CREATE_REPLICATION =
      ConfigKeys.of(
          "database.create-replication",
          "",
          "DATACENTER=REPLICAS, … with 1 to "
              + StoreConnection.MAX_REPLICAS
              + " replicas, or nothing",
          "Creates the keyspace with these replicas if it does not exist; if empty, it must exist.",
          DatabaseConfigKeys::replication);

  static final ConfigKey<String> USERNAME =
      ConfigKeys.text("database.username", "", "The database's user; none if empty.");

  static final ConfigKey<String> PASSWORD_FILE =
      ConfigKeys.text(
          "database.password-file",
          "",
          "A file with the user's password on its first line; secrets are never settings.");

  static final ConfigKey<String> TLS_AUTHORITIES =
      ConfigKeys.text(
          "database.tls.authorities",
          "",
          "A PEM file with the certificates that sign those of the database; if empty, connections"
              + " to it are not encrypted. Read again when it changes, as the next two.");

  static final ConfigKey<String> TLS_CERTIFICATE =
      ConfigKeys.text(
          "database.tls.certificate",
          "",
          "A PEM file with the certificate that this node shows to the database, if it asks.");

  static final ConfigKey<String> TLS_KEY =
      ConfigKeys.text("database.tls.key", "", "A PEM file with that certificate's key.");

  static final ConfigKey<Boolean> TLS_VERIFY_HOSTS =
      ConfigKeys.flag(
          "database.tls.verify-hosts",
          true,
          "Whether a database node's certificate must have the address that it is reached at.");

  static final ConfigKey<Duration> REQUEST_TIMEOUT =
      ConfigKeys.duration(
          "database.request-timeout", "1s", "50ms", "30s", "How long one statement may take.");

  static final ConfigKey<Duration> WAIT =
      ConfigKeys.duration(
          "database.wait", "60s", "0s", "1h", "How long a starting node waits for the database.");

  static final ConfigKey<Duration> SCRUB_AFTER =
      ConfigKeys.duration(
          "database.scrub-after",
          "1d",
          "1m",
          "365d",
          "How long a node must have known an edit without its message before it removes it.");

  static final ConfigKey<Durability> DURABILITY =
      ConfigKeys.oneOf(
          "database.durability",
          Durability.REGION,
          Durability.class,
          "What must keep a write that does not say: a quorum of the region, or of every region.");

  static final ConfigKey<Integer> MAX_BUCKET_READS =
      ConfigKeys.number(
          "database.reads.max-bucket-reads",
          ReadLimits.DEFAULT.maxBucketReads(),
          2,
          256,
          "The most partitions of messages that one read of a history touches.");

  static final ConfigKey<Integer> READ_CONCURRENCY =
      ConfigKeys.number(
          "database.reads.concurrency",
          ReadLimits.DEFAULT.concurrency(),
          1,
          16,
          "Partitions read at once after the first one did not fill the page.");

  static final ConfigKey<Integer> ROW_BUDGET =
      ConfigKeys.number(
          "database.reads.row-budget",
          ReadLimits.DEFAULT.rowBudget(),
          1_100,
          100_000,
          "Rows that one read looks at before it ends its page early.");

  static final ConfigKey<Integer> FETCH_ROWS =
      ConfigKeys.number(
          "database.reads.fetch-rows",
          ReadLimits.DEFAULT.fetchRows(),
          16,
          1_001,
          "Rows fetched at once.");

  static final ConfigKey<Integer> SCRUBS =
      ConfigKeys.number(
          "database.reads.scrubs",
          ReadLimits.DEFAULT.scrubs(),
          0,
          1_000,
          "Edits of deleted messages that one read removes in the background.");

  static final ConfigKey<Integer> BATCH_ROWS =
      ConfigKeys.number(
          "database.writes.batch-rows",
          WriteLimits.DEFAULT.batchRows(),
          1,
          1_000,
          "Messages in one batch of an import.");

  static final ConfigKey<Integer> BATCH_BYTES =
      ConfigKeys.number(
          "database.writes.batch-bytes",
          WriteLimits.DEFAULT.batchBytes(),
          1_024,
          1_048_576,
          "Bytes of messages in one batch of an import; a larger message goes alone.");

  static final ConfigKey<Integer> WRITE_CONCURRENCY =
      ConfigKeys.number(
          "database.writes.concurrency",
          WriteLimits.DEFAULT.concurrency(),
          1,
          64,
          "Statements of one request in flight.");

  static final ConfigKey<Integer> BULK_BUCKETS =
      ConfigKeys.number(
          "database.writes.bulk-buckets",
          WriteLimits.DEFAULT.bulkBuckets(),
          1,
          256,
          "Partitions that one step of a bulk deletion handles.");

  static final ConfigKey<Integer> KNOWN_BUCKETS =
      ConfigKeys.number(
          "database.writes.known-buckets",
          WriteLimits.DEFAULT.knownBuckets(),
          0,
          10_000_000,
          "Partitions remembered as being in the index, about 100 bytes each.");

  /** All of them. */
  static final List<ConfigKey<?>> OWN =
      List.of(
          CONTACT_POINTS,
          LOCAL_DATACENTER,
          KEYSPACE,
          CREATE_REPLICATION,
          USERNAME,
          PASSWORD_FILE,
          TLS_AUTHORITIES,
          TLS_CERTIFICATE,
          TLS_KEY,
          TLS_VERIFY_HOSTS,
          REQUEST_TIMEOUT,
          WAIT,
          SCRUB_AFTER,
          DURABILITY,
          MAX_BUCKET_READS,
          READ_CONCURRENCY,
          ROW_BUDGET,
          FETCH_ROWS,
          SCRUBS,
          BATCH_ROWS,
          BATCH_BYTES,
          WRITE_CONCURRENCY,
          BULK_BUCKETS,
          KNOWN_BUCKETS);

  private DatabaseConfigKeys() {}

  /** Whatever is wrong with the files is noted. */
  static Optional<DatabaseTls> tls(Settings settings) {
    Optional<Path> authorities = SecurityConfigKeys.path(settings, TLS_AUTHORITIES);
    Optional<Path> certificate = SecurityConfigKeys.path(settings, TLS_CERTIFICATE);
    Optional<Path> key = SecurityConfigKeys.path(settings, TLS_KEY);
    if (certificate.isPresent() != key.isPresent()) {
      settings.reject(certificate.isEmpty() ? TLS_CERTIFICATE : TLS_KEY, "name both, or neither");
      return Optional.empty();
    }
    if (authorities.isEmpty()) {
      if (certificate.isPresent()) {
        settings.reject(
            TLS_AUTHORITIES, "name those that sign the database's certificates, to encrypt");
      }
      return Optional.empty();
    }
    Tls trusting = Tls.trusting(authorities.get());
    Tls tls =
        certificate.isPresent() && key.isPresent()
            ? trusting.withCertificate(certificate.get(), key.get())
            : trusting;
    SecurityConfigKeys.check(settings, TLS_AUTHORITIES, tls::refresh);
    return Optional.of(new DatabaseTls(tls, settings.get(TLS_VERIFY_HOSTS)));
  }

  private static String checked(String text, boolean allowed) {
    if (!allowed) {
      throw new IllegalArgumentException(text);
    }
    return text;
  }

  private static Map<String, Integer> replication(String text) {
    Map<String, Integer> replicas = new TreeMap<>();
    for (String part : text.split(",")) {
      if (part.isBlank()) {
        continue;
      }
      String[] pair = part.strip().split("=", 2);
      int count = pair.length == 2 ? Integer.parseInt(pair[1].strip()) : 0;
      String datacenter = pair[0].strip();
      checked(
          part,
          count >= 1
              && count <= StoreConnection.MAX_REPLICAS
              && StoreConnection.isDatacenter(datacenter));
      replicas.put(datacenter, count);
    }
    return Map.copyOf(replicas);
  }
}
