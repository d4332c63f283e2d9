package dev.weir.chaos.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.weir.chaos.cluster.AdminHttpClient;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionHosts;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.cluster.TestPlans;
import dev.weir.client.ClientConfig;
import dev.weir.client.tls.Tls;
import dev.weir.node.cli.admin.AdminClient;
import dev.weir.node.foundation.StopList;
import dev.weir.node.foundation.auth.SecretFile;
import dev.weir.node.server.operations.rules.RuleView;
import dev.weir.node.server.operations.rules.RulesView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Proxy processes in front of one database. Each has a virtual host of its own. */
final class ProxyTier {
  static final String REGION = "eu";

  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);
  private static final Path KEPT_LOGS =
      Path.of(System.getProperty("weir.home"), "chaos-tests/target/chaos/tier");

  /**
   * A heap, metaspace or code cache that starts small causes full collections. With a small share
   * of a processor, one can outlast {@code cluster.failure-timeout}. The log shows each pause.
   */
  private static final ClusterTuning TUNING =
      ClusterTuning.SMALL.withNodeJvm(
          List.of(
              "-Xms192m",
              "-Xmn24m",
              "-XX:MetaspaceSize=128m",
              "-XX:ReservedCodeCacheSize=256m",
              "-Xlog:gc,safepoint:stderr:utctime"));

  private final RegionHosts hosts;
  private final RegionPlan plan;
  private final LocalCluster cluster;
  private final AdminClient admin;
  private final AdminHttpClient scraper;

  /** Starts only the database. {@code started} gets all that needs to be closed. */
  ProxyTier(int size, Path directory, StopList started) {
    hosts = started.add(RegionHosts.create(List.of(REGION), size, 0, System::nanoTime));
    RegionPlan bare = hosts.plans().getFirst().withEndpoints();
    Map<String, String> settings = settings(bare);
    Path secret = directory.resolve("weir.secret");
    var _ = SecretFile.create(secret);
    settings.putAll(
        Map.of("insecure", "false", "secret-file", secret.toString(), "cql.plaintext", "true"));
    Tls tls = Tls.ofSecret(secret);
    tls.refresh();
    var security =
        new ClientConfig.Security(Optional.of(tls), ClientConfig.Security.NONE.credentials());
    plan = bare.with(settings);
    cluster = LocalCluster.startDatabases(List.of(plan), TUNING, directory, _ -> {});
    started.add(cluster);
    started.add(() -> cluster.faults().killRegion(plan));
    started.add(this::keepLogs);
    admin = started.add(new AdminClient(ADMIN_TIMEOUT, security));
    scraper = new AdminHttpClient(security);
  }

  private static Map<String, String> settings(RegionPlan region) {
    String members =
        region.nodes().stream().map(node -> node.cluster().toString()).collect(joining(","));
    return TestPlans.patient(
        Map.of(
            "messages", "false",
            "cluster.discovery", "static",
            "cluster.members", members,
            "cql.rules", "--caller 10.0.0.0/8 --caller-timeout 10s"));
  }

  List<NodePlan> proxies() {
    return plan.nodes();
  }

  /** Starts the proxies together, and blocks until they are ready. */
  void start(List<NodePlan> proxies) {
    cluster.startNodes(only(proxies));
  }

  void stop(NodePlan proxy) {
    cluster.stop(proxy.id());
  }

  void kill(List<NodePlan> proxies) {
    cluster.faults().killNodes(only(proxies));
  }

  private RegionPlan only(List<NodePlan> proxies) {
    return new RegionPlan(
        plan.region(),
        plan.number(),
        plan.databaseAddresses(),
        plan.databaseNamespace(),
        proxies,
        plan.settings());
  }

  /** Drops the packets between the sides. Both still reach the database and the driver. */
  void split(List<NodePlan> side, List<NodePlan> other) {
    List<Integer> one = side.stream().map(hosts::of).toList();
    List<Integer> two = other.stream().map(hosts::of).toList();
    hosts.cut(one, two);
    hosts.cut(two, one);
  }

  void heal() {
    hosts.heal();
  }

  /** Adds a rule that fits no statement. */
  void addRule(NodePlan proxy, String name) {
    String rule = "{\"login\": \"%s\", \"block\": true, \"reason\": \"%<s\"}".formatted(name);
    var _ =
        admin.post(
            proxy.admin(), "/cql/rules/add", rule.getBytes(UTF_8), RulesView.class, ADMIN_TIMEOUT);
  }

  /** Returns the names of the added rules that a proxy knows. */
  List<String> rules(NodePlan proxy) {
    return admin.get(proxy.admin(), "/cql/rules", RulesView.class).rules().stream()
        .filter(rule -> !rule.configured())
        .map(RuleView::reason)
        .toList();
  }

  NodeMetrics metrics(NodePlan proxy) {
    return NodeMetrics.of(proxy, scraper, ADMIN_TIMEOUT);
  }

  /** Returns what the proxy has logged since its latest start. */
  String log(NodePlan proxy) throws IOException {
    String all = new String(Files.readAllBytes(cluster.log(proxy.id())), UTF_8);
    return all.substring(Math.max(0, all.lastIndexOf(LocalCluster.STARTED_AGAIN)));
  }

  private void keepLogs() throws IOException {
    Files.createDirectories(KEPT_LOGS);
    for (NodePlan proxy : proxies()) {
      Path log = cluster.log(proxy.id());
      if (Files.exists(log)) {
        Files.copy(log, KEPT_LOGS.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
