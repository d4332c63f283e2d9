package dev.weir.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.admin.AdminServer;
import dev.weir.node.admin.FakeOperations;
import dev.weir.node.auth.ServerSecurity;
import dev.weir.node.auth.TestCertificateAuthority;
import dev.weir.node.cluster.ClusterConfig;
import dev.weir.node.config.ConfigFile;
import dev.weir.topology.NodeAddress;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Checks that the manifests of the Kubernetes guide are complete and that Weir accepts them. */
class KubernetesGuideTest {

  private static final Pattern BLOCK = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

  /** The variables that Kubernetes sets in the first pod. */
  private static final Map<String, String> POD = Map.of("POD_NAME", "weir-0", "POD_IP", "10.1.2.3");

  @TempDir private Path directory;
  private final Map<String, Part> objects = new HashMap<>();

  /** A part of a YAML document. */
  private record Part(Object value) {

    Part at(Object... path) {
      Object found = value;
      for (Object step : path) {
        found =
            step instanceof Integer i ? ((List<?>) found).get(i) : ((Map<?, ?>) found).get(step);
        assertThat(found).as("%s in %s", step, value).isNotNull();
      }
      return new Part(found);
    }

    String text() {
      return value.toString();
    }

    List<Part> each() {
      return ((List<?>) value).stream().map(Part::new).toList();
    }

    boolean has(String key) {
      return ((Map<?, ?>) value).containsKey(key);
    }
  }

  @BeforeEach
  void read() throws Exception {
    String page =
        Files.readString(Path.of(System.getProperty("weir.home"), "docs/operations/kubernetes.md"));
    Matcher blocks = BLOCK.matcher(page);
    while (blocks.find()) {
      for (Object document : new Yaml().loadAll(blocks.group(1))) {
        Part part = new Part(document);
        assertThat(part.at("metadata", "namespace").text()).isEqualTo("chat");
        objects.put(part.at("kind").text(), part);
      }
    }
    assertThat(objects)
        .containsOnlyKeys(
            "Issuer", "Certificate", "ConfigMap", "Service", "StatefulSet", "PodDisruptionBudget");
  }

  private Part container() {
    return objects.get("StatefulSet").at("spec", "template", "spec", "containers", 0);
  }

  /** The configuration of the first pod; a key or variable that Weir does not know is refused. */
  private NodeConfig config() throws Exception {
    TestCertificateAuthority authority = new TestCertificateAuthority(directory, "ca");
    TestCertificateAuthority.Leaf leaf = authority.issue("weir", true);
    Files.copy(authority.certificate(), directory.resolve("ca.crt"));
    Files.copy(leaf.certificate(), directory.resolve("tls.crt"));
    Files.copy(leaf.key(), directory.resolve("tls.key"));
    TestCertificateAuthority.issuer(directory.resolve("issuers.pem"), "Ed25519");
    String yaml = objects.get("ConfigMap").at("data", "node.yaml").text();
    String here =
        yaml.replace("/etc/weir/tls", directory.toString())
            .replace("/etc/weir/issuers", directory.toString());
    return NodeConfig.read(Optional.of(new ConfigFile("node.yaml", here)), environment(), Map.of());
  }

  private Map<String, String> environment() {
    Map<String, String> environment = new LinkedHashMap<>();
    for (Part variable : container().at("env").each()) {
      String name = variable.at("name").text();
      if (variable.has("value")) {
        String value = variable.at("value").text();
        for (Map.Entry<String, String> known : POD.entrySet()) {
          value = value.replace("$(" + known.getKey() + ")", known.getValue());
        }
        assertThat(value).doesNotContain("$(");
        environment.put(name, value);
      } else {
        assertThat(POD).containsKey(name);
      }
    }
    return environment;
  }

  @Test
  void configuration_isTaken_andNodesFindEachOtherAndAreFound() throws Exception {
    NodeConfig config = config();
    String service =
        "%s.%s.svc.cluster.local"
            .formatted(
                objects.get("Service").at("metadata", "name").text(),
                objects.get("Service").at("metadata", "namespace").text());
    assertThat(config.isProtected()).isTrue();
    assertThat(config.identity().node().name()).isEqualTo("weir-0");
    assertThat(config.advertise())
        .hasValue(new NodeAddress("weir-0." + service, config.server().listen().port()));
    ClusterConfig cluster = config.cluster();
    assertThat(cluster.discovery()).isEqualTo(new ClusterConfig.Discovery.Dns(service));
    assertThat(cluster.listen().host()).isEqualTo("10.1.2.3");
    assertThat(objects.get("Certificate").at("spec", "dnsNames").value())
        .isEqualTo(List.of(service, "*." + service));
    assertThat(objects.get("StatefulSet").at("spec", "serviceName").text()).isEqualTo("weir");
  }

  @Test
  void ports_areThoseOfTheConfiguration() throws Exception {
    NodeConfig config = config();
    int cluster = config.cluster().listen().port();
    Map<String, Object> ports = new HashMap<>();
    container()
        .at("ports")
        .each()
        .forEach(port -> ports.put(port.at("name").text(), port.at("containerPort").value()));
    assertThat(ports)
        .isEqualTo(
            Map.of(
                "clients",
                config.server().listen().port(),
                "operators",
                config.adminListen().port(),
                "cluster",
                cluster,
                "watch",
                cluster + ClusterConfig.WATCH_OFFSET));
    for (Part port : objects.get("Service").at("spec", "ports").each()) {
      assertThat(port.at("port").value()).isEqualTo(ports.get(port.at("name").text()));
    }
  }

  @Test
  void probes_askWhatExists() throws Exception {
    try (AdminServer server =
            new FakeOperations("weir-0")
                .served(
                    ServerSecurity.NONE, new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        HttpClient http = HttpClient.newHttpClient()) {
      for (String probe : List.of("livenessProbe", "readinessProbe")) {
        Part get = container().at(probe, "httpGet");
        URI uri = URI.create("http://127.0.0.1:" + server.port() + get.at("path").text());
        assertThat(http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding()))
            .satisfies(answer -> assertThat(answer.statusCode()).isEqualTo(200));
        assertThat(get.at("port").text()).isEqualTo("operators");
        assertThat(get.at("scheme").text()).isEqualTo("HTTPS");
      }
    }
  }

  @Test
  void files_areMountedWhereTheConfigurationLooks() {
    Map<String, Part> volumes = new HashMap<>();
    for (Part volume :
        objects.get("StatefulSet").at("spec", "template", "spec", "volumes").each()) {
      volumes.put(volume.at("name").text(), volume);
    }
    List<String> paths = new ArrayList<>();
    for (Part mount : container().at("volumeMounts").each()) {
      assertThat(volumes).containsKey(mount.at("name").text());
      paths.add(mount.at("mountPath").text());
    }
    assertThat(paths).hasSameSizeAs(volumes.keySet());
    String yaml = objects.get("ConfigMap").at("data", "node.yaml").text();
    Matcher files = Pattern.compile("/etc/\\S+(?=/)").matcher(yaml + container().at("args").text());
    while (files.find()) {
      assertThat(paths).contains(files.group());
    }
    assertThat(volumes.get("tls").at("secret", "secretName").text())
        .isEqualTo(objects.get("Certificate").at("spec", "secretName").text());
    assertThat(volumes.get("config").at("configMap", "name").text())
        .isEqualTo(objects.get("ConfigMap").at("metadata", "name").text());
  }
}
