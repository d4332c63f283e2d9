package dev.weir.chaos.promises;

import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.chaos.promises.ReleasedList.Seal;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.WeirException;
import dev.weir.node.embedded.TestSessions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** What running nodes answer to commands, to HTTP requests, and to Prometheus. */
@Tag("releases")
@Tag("core")
class RunningNodesIT {

  private static final ReleasedList COMMANDS =
      ReleasedList.named(
          "command-answers.txt",
          new Seal(
              "4549845", 348, "0aa917c59620ada63717ae0a70dc1e8d7f4cc3ef72dc33ac2c21c92c41a0a4b0"),
          new Seal(
              "2026-12-20",
              350,
              "d1b3843c7e37a8cd37281edab364bda3b0127b46a1dec014f377ddc61e4cee18"),
          new Seal(
              "2026-12-25",
              374,
              "f47ef38732a799d13595833e4a2787cc86f1486038c04ac0b4edaea603894a14"),
          new Seal(
              "2026-12-25, formats",
              386,
              "28136dcd107a963e81b4ef5180bffa5d44f0989465778c7f29acfa6f6f3ed905"),
          new Seal(
              "2026-12-25, CQL",
              419,
              "ea96dd25f20885c052b1bb2411a3b541936c51bd884bdb3d7aee9820472c3718"),
          new Seal(
              "2026-12-25, advice",
              429,
              "63d2e13d511be70f080f3f45526f59e2a198b11a596e1c7e3ff96d54eaa1dc45"),
          new Seal(
              "2026-12-25, storage format",
              446,
              "b996235745066561b713bbe32652cf002d04e9a934705852b5490340d139b6b5"),
          new Seal(
              "2026-12-26, copy",
              490,
              "f522183b69af4a3af0cc5615059d41f1fe8a201e4ec34762f77c4051dbd2c1c5"),
          new Seal(
              "2026-12-26, copy finish",
              493,
              "a966acaf82e8c3dc66f35e8d20e1757e480932ee7beb7221eb96f84426f626a6"),
          new Seal(
              "2026-12-27",
              497,
              "bc21181935bfb0a606f1adc327e06b191b6d8be0484a97248af1eb802774f753"),
          new Seal(
              "2026-12-27, shares",
              499,
              "41f9d34e56fb0190aa2079b9e11f67b525e181ad65098fe92a4b4d33be706553"),
          new Seal(
              "2026-12-28, decision",
              561,
              "554c583f155db61eb4e75453fd6a683d26904fc58fcaa60fded10a35579de924"),
          new Seal(
              "2026-12-28, rules",
              687,
              "8df14406759b44e64fc1eaa7bf92203e78afefb77a32f6f3af0f1aaafe3c46fb"),
          new Seal(
              "2027-01-01",
              689,
              "b3692f2666b48d5f102918d823cc504d77ead32711c4080df5895ea0d5762b19"),
          new Seal(
              "2027-01-01, proxy",
              708,
              "2d1b39b3efa1153e22f5262604612a5154ee99c607d340574f95f8f32b7582ef"),
          new Seal(
              "2027-01-03, database",
              711,
              "ab917f7fd58463fc3a1b626ba7164f2355d5d674a1da76ebd0d14c41d6cc2b2f"),
          new Seal(
              "2027-01-04, top",
              717,
              "273e99db697825eb5933efdacb2849d4d2a50fb8bee34af0cdd9c7bcf63af303"),
          new Seal(
              "2027-01-04, status",
              725,
              "e47ef80009b80869791244e0f8b0b680d9cb6e64de688ae959ee4316b7d347bb"),
          new Seal(
              "2027-01-05",
              726,
              "0ae0016b918ff636aa37fb69367e47db407c923162b312fa0651d781f138dd67"));
  private static final ReleasedList ROUTES =
      ReleasedList.named(
          "http.txt",
          new Seal(
              "4549845", 212, "410878c8a44b2113d10437cfa27ebe5c755783063c885f3fa7cb7d29f48c8bd3"),
          new Seal(
              "2026-12-25",
              230,
              "70f67168957f6a50c95bc2f5c770fec741fa5ed7f9c668f1db35bcc1a39de3ec"),
          new Seal(
              "2026-12-25, CQL",
              246,
              "c85e476d24a60d1066c0c38858299c6f56c34ad7e28320b6ce3df9d983078a0a"),
          new Seal(
              "2026-12-25, console",
              248,
              "97cf0ecc0a1dd5844d77f42d1c741e99a71dbfa50463e96d84125091763f6581"),
          new Seal(
              "2026-12-25, advice",
              258,
              "73e49e34373b90bfb9e45dba5748dcb8893c9ebc2b3a7d3429920ba5728fbd92"),
          new Seal(
              "2026-12-25, storage format",
              280,
              "3182da62b65daec0cf42bc02fb825b4589aaad2f5dba936e5c2e2cad1cb92857"),
          new Seal(
              "2026-12-26, copy",
              387,
              "9b1a0ca62fa6288022d31739904579a183b096ca64e6e785bb2c171031b724db"),
          new Seal(
              "2026-12-26, copy finish",
              399,
              "e3769d924d864f18f1195e62328e2eaeca0cc4528eeca8041c694e1a9a560a08"),
          new Seal(
              "2026-12-27",
              411,
              "1c359d26fd762a9ab314f57846951404569f0655a2b35a86e1423974ea7b1f24"),
          new Seal(
              "2026-12-27, shares",
              413,
              "90895725111f34abe382e85758ac049d7add43d510a2f8e88023634fd6c12b0a"),
          new Seal(
              "2026-12-28, decision",
              509,
              "248a481258f73ccb0c2b3479831fbe72971876bbf93067eb3eef76e4be8865b0"),
          new Seal(
              "2026-12-28, rules",
              629,
              "f9f8526d5b2c6099c8f4d1a5c06ef4b396bdf46f59b12653f297cab062d72eca"),
          new Seal(
              "2027-01-01",
              633,
              "22bf973dfda8107e66bf2dbdd040a848b7a0a698fca9bbaffed5de37d069381d"),
          new Seal(
              "2027-01-01, proxy",
              677,
              "bc02be4aa3a654af31cbb91e697df853d9ae780726e870851d48669cce6d7325"),
          new Seal(
              "2027-01-03, database",
              685,
              "7f9beefcb06a3614fe19a80c73ca46319378f23554e792068f6c51c1406120f9"),
          new Seal(
              "2027-01-04, status",
              717,
              "b643f7b8d81f48eb687bef245b41c6979b6a45f3898894312213e9233220e8ae"),
          new Seal(
              "2027-01-05",
              719,
              "de3e1b88e8aedeaff1b4ce3f389046f9cd241f2d6bfeabde0ea4ab287a1ef8d7"),
          new Seal(
              "2027-01-05, reopen",
              725,
              "1418bae85b096dbf00747c74afd8c5c36b15dc0e81524f64e8f124b676d6198e"));
  private static final ReleasedList METRICS =
      ReleasedList.named(
          "metrics.txt",
          new Seal(
              "4549845", 129, "5b6e6a2c7bd71134abe77769a6c4b466a7386f97359c3d5ade1da3fd7555201e"),
          new Seal(
              "2026-12-21",
              130,
              "5bd6f827709bef1cdf941a74e8659e712564bebe6366fdcf9fb10381e71d4c66"),
          new Seal(
              "2026-12-21",
              132,
              "1989c725bb38ff1fbb1df81ee83ccdc120c9d526c5b863c1ddf137f3992a40ba"),
          new Seal(
              "2026-12-25, CQL",
              150,
              "f8c645e8ea972dfd6457ac2565ec97ec3992c24f1900726946b65e5f54d482cd"),
          new Seal(
              "2026-12-25, alerts",
              158,
              "656557e4eadb09d6aa6c83b40bf6fae74991101ca0837feef807ec06be16f06f"),
          new Seal(
              "2026-12-25, traces",
              160,
              "abe61fef321eb96a8d90b46a18521dfb4e7d4f1380ede7780eef5e3acddaa90e"),
          new Seal(
              "2026-12-25, eighths",
              161,
              "bcd7e31074cb7929131b864b2f85d4b55c56e934eef0fbbbad650426c5415c78"),
          new Seal(
              "2026-12-26, copy",
              172,
              "8bf10a7ea9ac737f9086087cfd76d44f676f92bc557a2cc1f409f9e5afb571fe"),
          new Seal(
              "2026-12-27",
              173,
              "f8ea96ba888448b74b3459234211669574c55c25d6d9d47b60d564ee907b85fb"),
          new Seal(
              "2026-12-27, routing",
              175,
              "9953efae863b56ed226c3fe7b3f2375e7fc89c29a921f1cc89f9d91f4088bc70"),
          new Seal(
              "2026-12-27, shares",
              176,
              "539f9681b75a6126892c4a955cd313a7fb6d4bc3cdfa8ff2473bc3e9531f1fcd"),
          new Seal(
              "2026-12-28, failover",
              180,
              "21bd97beca37a09f7fe2b0711f5c76881d40127926dd97543e0911b412e0cb35"),
          new Seal(
              "2026-12-28, rules",
              181,
              "56b42ac4ec0302e8302addbd408799ebb200302ecf19017c7e5e3a446c859d40"),
          new Seal(
              "2026-12-31",
              182,
              "37e90d07894ca9f7da770e7dd385df7d241fe1cf355667fffff9ba6698dde09f"),
          new Seal(
              "2027-01-01",
              183,
              "609835bf9c44d2f7999e2b37c71f389aac2b2980f7aac1b1142432b46d61a118"),
          new Seal(
              "2027-01-04, batches",
              186,
              "306f093f7072b51b7daee95f192d95fe94e1c645ea8fbca7425bb0a5bf9a4be2"));

  /** A released result that was wrong: there is no such message. The list also has status 1. */
  private static final String CORRECTED = "weir delete 42 1: status 0";

  /** These nodes never export the matching metrics, so their declarations count instead. */
  private static final Pattern NEEDS_FAILOVER_LOAD_OR_TLS =
      Pattern.compile("^weir_(failover_(hedges|transitions)|hot_channel_|tls_certificate_)");

  private static final Duration SOON = Duration.ofSeconds(40);
  private static final long READ_EVERY_MILLIS = 50;

  @TempDir private static Path directory;
  private static final ScheduledExecutorService reader = Executors.newScheduledThreadPool(1);
  private static Deployment deployment;
  private static WeirClient client;
  private static WeirClient remoteClient;
  private static CqlSession session;
  private static HttpAnswers eu;
  private static Set<String> metricsAtStart;

  @BeforeAll
  static void start() throws Exception {
    deployment =
        Deployment.start(
            directory.resolve("data"),
            _ ->
                Map.of(
                    "cql.failover",
                    "region",
                    "cql.rules",
                    "--table weir.channel_names --max-age 1ms"));
    client = WeirClient.connect(ClientConfig.of(deployment.contact(0)));
    remoteClient = WeirClient.connect(ClientConfig.of(deployment.contact(1)));
    eu = new HttpAnswers(deployment.admin(0));
    metricsAtStart = MetricFamilies.of(eu.get("/metrics"));
    useTheEndpoint();
    var _ =
        reader.scheduleWithFixedDelay(
            () -> {
              var _ = client.channel(42).latestAsync(1);
              var _ = remoteClient.channel(42).latestAsync(1);
            },
            0,
            READ_EVERY_MILLIS,
            TimeUnit.MILLISECONDS);
    await()
        .atMost(SOON)
        .until(() -> {
          String regions = eu.get("/regions");
          return regions.contains("\"fresh\"") && !regions.contains("\"hot\":[]");
        });
  }

  /** Gives the CQL report a partition and a caller, and the region a dead node's claim. */
  private static void useTheEndpoint() {
    session = TestSessions.at(deployment.cql(0)).build();
    var read =
        session.prepare("SELECT name FROM weir.channel_names WHERE channel_id = ?").bind(42L);
    session.execute(read);
    // The lists of statements and of hot partitions cover only the last seconds.
    var _ =
        reader.scheduleWithFixedDelay(
            () -> session.executeAsync(read), 0, 5 * READ_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    // Its timestamp is above that of a retired claim, so each test can forget the node again.
    session.execute(
        "INSERT INTO weir.region_claims (region, holder, node, version, stance, conditions)"
            + " VALUES ('eu', 1, 'dead', 1, 'waiting', 'nowhere')");
  }

  @AfterAll
  static void stop() {
    reader.shutdownNow();
    session.close();
    client.close();
    remoteClient.close();
    eu.close();
    deployment.close();
  }

  @Test
  void releasedRoutes_answerWithTheSameFields() {
    settled(() -> {
      Set<String> present = eu.of(HttpAnswers.REQUESTS);
      present.addAll(duringAFinding(() -> eu.of("GET /advice")));
      present.addAll(CopyDocuments.fields());
      present.addAll(FailoverDocuments.decisionsIn(present));
      present.addAll(rareDatabaseFields(present));
      ROUTES.check(present);
    });
  }

  /** A database node has these fields only after recent statements, or after an error. */
  private static List<String> rareDatabaseFields(Set<String> present) {
    return present.stream()
        .filter(line -> line.endsWith(".database_nodes[].state string"))
        .flatMap(line ->
            Stream.of("latency_micros number", "last_error string")
                .map(field -> line.replace("state string", field)))
        .toList();
  }

  /** An empty list of advice would hide its fields. */
  private static Set<String> duringAFinding(Callable<Set<String>> ask) throws Exception {
    eu.of("POST /regions/us/declare-lost?sure");
    try {
      await().atMost(SOON).until(() -> eu.get("/advice").contains("declared lost"));
      return ask.call();
    } finally {
      eu.of("POST /regions/us/declare-back");
    }
  }

  @Test
  void releasedCommands_endAndAnswerTheSame() throws Exception {
    String line = "{\"channel\":41,\"at\":0,\"author\":7,\"content\":\"hello\"}\n";
    Path file = Files.writeString(directory.resolve("chat.json"), line);
    Path broken = Files.writeString(directory.resolve("broken.json"), line + "nonsense\n");
    CommandAnswers answers = new CommandAnswers(deployment.contact(0), deployment.admin(0));
    settled(() -> {
      String id = client.channel(42).append(7, "hello").toString();
      Map<String, String> values =
          Map.of(
              "ID",
              id,
              "FILE",
              file.toString(),
              "BROKEN",
              broken.toString(),
              "EXPORT",
              file + ".gz");
      Set<String> present = answers.of(CommandAnswers.WITH_NODES, values);
      present.addAll(duringAFinding(() -> answers.of("advise", Map.of())));
      present.add(CORRECTED);
      JsonShape.of(JsonMapper.shared().readTree(deployment.readyLine(0)))
          .forEach(field -> present.add("weir node: " + field));
      present.addAll(FailoverDocuments.decisionsIn(present));
      present.addAll(rareDatabaseFields(present));
      COMMANDS.check(present);
    });
  }

  /** Every declared metric must be listed, and so must each library metric present at the start. */
  @Test
  void releasedMetrics_areStillThere() throws Exception {
    Set<String> required = MetricFamilies.declared();
    required.addAll(metricsAtStart);
    settled(() -> {
      Set<String> present = MetricFamilies.of(eu.get("/metrics"));
      required.stream().filter(NEEDS_FAILOVER_LOAD_OR_TLS.asPredicate()).forEach(present::add);
      METRICS.check(present, required);
    });
  }

  /** Nodes need a moment to count reads and to discover each other. */
  private static void settled(ThrowingRunnable check) {
    await().pollInSameThread().ignoreExceptionsInstanceOf(WeirException.class).untilAsserted(check);
  }
}
