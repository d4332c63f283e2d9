package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.Patience;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.nemesis.Certificates;
import dev.weir.topology.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * F35: a node with an invalid certificate tries to join a region, and a member rotates its
 * certificate.
 */
final class Strangers extends Harm {

  private static final Duration ALONE = Duration.ofSeconds(20);

  /** What is wrong with a certificate. */
  private enum Flaw {
    EXPIRED,
    OF_ANOTHER_AUTHORITY,
    MISSING
  }

  private final Flaw flaw;
  private @Nullable NodePlan stranger;

  Strangers(Scene scene, PlannedFault plan) {
    super(scene, plan);
    this.flaw = any(List.of(Flaw.values()));
  }

  @Override
  void inject() {
    NodePlan host = Cuts.hosts(scene).plans().getLast().nodes().getLast();
    NodePlan node =
        new NodePlan(
            new NodeId("eu-stranger"),
            host.listen(),
            host.admin(),
            host.cluster(),
            host.bridge(),
            host.namespace());
    stranger = node;
    scene.cluster().start(scene.eu().with(settings()), node);
    boolean isAlone =
        Patience.holdsWithin(ALONE, () -> NodeMetrics.of(node).owned() > 0, scene.ticker())
            && NodeMetrics.of(node).members() == 1;
    saw(
        "a stranger whose certificate is " + flaw,
        isAlone,
        "it sees %d members".formatted(NodeMetrics.of(node).members()));
    rotate();
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(scene.eu().settings());
    Path directory = scene.cluster().directory().resolve("stranger");
    switch (flaw) {
      case EXPIRED ->
          settings.putAll(
              scene.certificates().settings(scene.certificates().sign("expired.p12", "-3d", 1)));
      case OF_ANOTHER_AUTHORITY -> {
        Certificates another = Certificates.in(directory);
        settings.putAll(another.settings(another.sign("node.p12", "-1d", 3)));
      }
      case MISSING -> settings.keySet().removeIf(key -> key.startsWith("cluster.tls."));
    }
    return settings;
  }

  /** Checks that a node rejoins after a restart with a new key. */
  private void rotate() {
    RegionPlan region = scene.eu();
    NodePlan node = any(scene.nodes());
    scene.certificates().sign(Scene.KEYS, "-1d", 3);
    scene.cluster().stop(node.id());
    scene.cluster().start(region, node);
    boolean isIn =
        Patience.holdsWithin(
            ALONE, () -> NodeMetrics.of(node).members() == region.nodes().size(), scene.ticker());
    if (!isIn) {
      broke("F35", "%s was not let in with a new certificate".formatted(node.id()));
    }
  }

  @Override
  void look() {
    for (NodePlan node : scene.nodes()) {
      long members = NodeMetrics.of(node).members();
      if (members > scene.nodes().size()) {
        broke("F35", "%s sees %d members, a stranger among them".formatted(node.id(), members));
      }
    }
  }

  @Override
  void heal() {
    if (stranger != null) {
      scene.cluster().kill(stranger.id());
      stranger = null;
    }
    scene.cluster().startNodes(scene.eu());
  }
}
