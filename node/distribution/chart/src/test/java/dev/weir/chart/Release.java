package dev.weir.chart;

import com.marcnuri.helm.Helm;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/** The objects that {@code helm template weir -n chat} renders from the packaged chart. */
record Release(List<HasMetadata> objects) {

  static final String VERSION = System.getProperty("weir.version");
  static final Path CHART = Path.of("target", "weir-" + VERSION + ".tgz").toAbsolutePath();

  private static final Map<String, Class<? extends HasMetadata>> MODELS =
      Map.ofEntries(
          Map.entry("v1 ServiceAccount", ServiceAccount.class),
          Map.entry("rbac.authorization.k8s.io/v1 ClusterRole", GenericKubernetesResource.class),
          Map.entry(
              "rbac.authorization.k8s.io/v1 ClusterRoleBinding", GenericKubernetesResource.class),
          Map.entry("v1 ConfigMap", ConfigMap.class),
          Map.entry("v1 Service", Service.class),
          Map.entry("networking.k8s.io/v1 NetworkPolicy", GenericKubernetesResource.class),
          Map.entry("monitoring.coreos.com/v1 ServiceMonitor", GenericKubernetesResource.class),
          Map.entry("monitoring.coreos.com/v1 PrometheusRule", GenericKubernetesResource.class),
          Map.entry("apps/v1 StatefulSet", StatefulSet.class),
          Map.entry("policy/v1 PodDisruptionBudget", PodDisruptionBudget.class),
          Map.entry("cert-manager.io/v1 Certificate", Certificate.class),
          Map.entry("cert-manager.io/v1 Issuer", Issuer.class));

  /** Refuses unknown fields, which the models would collect as additional properties. */
  private static final JsonMapper STRICT =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .annotationIntrospector(
              new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
                  return false;
                }
              })
          .build();

  static Path values(String name) {
    return Path.of("src/test/values", name + ".yaml");
  }

  static Release of(String values) {
    return of(values(values));
  }

  /** Renders with these files of values; a later one wins. */
  static Release of(Path... values) {
    var template = new Helm(CHART).template().withName("weir").withNamespace("chat");
    for (Path file : values) {
      template.withValuesFile(file.toAbsolutePath());
    }
    return parse(template.call());
  }

  static Release parse(String manifests) {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    List<HasMetadata> objects = new ArrayList<>();
    for (Object document : new Yaml(options).loadAll(manifests)) {
      Map<?, ?> fields = (Map<?, ?>) document;
      var model = MODELS.get(fields.get("apiVersion") + " " + fields.get("kind"));
      objects.add(
          model == GenericKubernetesResource.class
              ? JsonMapper.shared().convertValue(fields, model)
              : STRICT.convertValue(fields, model));
    }
    return new Release(objects);
  }

  <T> Optional<T> find(Class<T> kind) {
    return objects.stream().filter(kind::isInstance).map(kind::cast).findFirst();
  }

  <T> T get(Class<T> kind) {
    return find(kind).orElseThrow();
  }

  /** The last object of a kind. */
  JsonNode json(String kind) {
    return JsonMapper.shared()
        .valueToTree(
            objects.stream().filter(each -> each.getKind().equals(kind)).toList().getLast());
  }

  PodTemplateSpec pod() {
    return get(StatefulSet.class).getSpec().getTemplate();
  }

  Container container() {
    return pod().getSpec().getContainers().getFirst();
  }
}
