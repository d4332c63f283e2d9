package dev.weir.chaos.drill;

import dev.weir.chaos.cluster.AdminPort;
import dev.weir.chaos.demo.DemoLink;
import dev.weir.chaos.demo.DemoProcess;
import dev.weir.chaos.drill.injectors.DemoHands;
import dev.weir.chaos.drill.injectors.DemoOrders;
import dev.weir.chaos.drill.injectors.Hands;
import dev.weir.chaos.drill.injectors.HookHands;
import dev.weir.chaos.drill.injectors.IdleHands;
import dev.weir.chaos.drill.injectors.ShiftHands;
import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.Mode;
import dev.weir.chaos.drill.spec.Target;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.admin.RegionsView;
import dev.weir.topology.NodeAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The cluster that a drill runs on: the demo, or the one named in the drill file. */
final class Stage implements AutoCloseable {

  private final DrillSpec spec;
  private final List<Target> targets;
  private final AdminPort port;
  private final @Nullable DemoProcess process;
  private final @Nullable DemoLink demo;

  private Stage(
      DrillSpec spec,
      List<Target> targets,
      AdminPort port,
      @Nullable DemoProcess process,
      @Nullable DemoLink demo) {
    this.spec = spec;
    this.targets = targets;
    this.port = port;
    this.process = process;
    this.demo = demo;
  }

  /** Returns empty if the drill needs a demo and none is running. */
  static Optional<Stage> ifThere(DrillSpec spec, AdminPort port, Path demoDirectory) {
    if (!spec.isOfDemo()) {
      return Optional.of(new Stage(spec, spec.targets(), port, null, null));
    }
    return DemoLink.to(demoDirectory)
        .map(link -> new Stage(spec, DemoSitesText.targets(link.ask("sites")), port, null, link));
  }

  /** Starts a demo if one is needed. That demo exits with this process. */
  static Stage set(
      DrillSpec spec,
      AdminPort port,
      Path demoDirectory,
      List<String> demoOptions,
      Ticker ticker,
      Consumer<String> progress) {
    Optional<Stage> there = ifThere(spec, port, demoDirectory);
    if (there.isPresent()) {
      return there.get();
    }
    progress.accept("no demo runs in %s: starting one".formatted(demoDirectory));
    List<String> options = new ArrayList<>(demoOptions);
    options.addAll(neededBy(spec.mode()));
    DemoProcess process = DemoProcess.start(options, demoDirectory, progress);
    try {
      DemoLink link = process.await(demoDirectory, ticker);
      return new Stage(spec, DemoSitesText.targets(link.ask("sites")), port, process, link);
    } catch (RuntimeException e) {
      process.close();
      throw e;
    }
  }

  private static List<String> neededBy(Mode mode) {
    return switch (mode) {
      case PARTITION, ONE_WAY -> List.of("--apart");
      case FLAKY -> List.of("--proxied");
      default -> List.of();
    };
  }

  /** Fetches the state of all regions. Blocks for a few seconds at most. */
  RegionsView regions() {
    return port.get(operators(), "/regions", RegionsView.class);
  }

  private List<NodeAddress> operators() {
    return targets.stream().flatMap(target -> target.admin().stream()).toList();
  }

  /** Fails if the cluster does not have the drill's region. */
  void requireRegion() {
    String region = spec.scope().region();
    List<String> names = targets.stream().map(target -> target.region().name()).toList();
    if (!names.contains(region)) {
      throw WeirException.invalid("no region '%s'; there are %s".formatted(region, names));
    }
  }

  /**
   * Prepares a run. Blocks until every node has reported its name.
   *
   * @param firstChannel the first of the channels reserved for the drill
   * @param directory holds the healing watchdog's log
   */
  Scene scene(long firstChannel, boolean force, Path directory, Ticker ticker) {
    List<Site> sites = Site.of(targets, port, ticker);
    return new Scene(
        spec, sites, port, hands(sites, firstChannel, force, directory, ticker), firstChannel);
  }

  private Hands hands(
      List<Site> sites, long firstChannel, boolean force, Path directory, Ticker ticker) {
    if (spec.mode() == Mode.SURGE) {
      return new IdleHands();
    }
    if (spec.mode() == Mode.PRACTICE) {
      return new ShiftHands(spec, operators(), port, force);
    }
    if (demo == null) {
      return new HookHands(spec, directory);
    }
    Site harmed =
        sites.stream()
            .filter(site -> site.name().equals(spec.scope().region()))
            .findFirst()
            .orElseThrow();
    return new DemoHands(
        demo,
        new DemoOrders(
            spec,
            harmed.nodeNames(),
            sites.stream().map(Site::name).filter(name -> !name.equals(harmed.name())).toList(),
            harmed.ownerOfMost(port, firstChannel, spec.load().channels())),
        ticker);
  }

  @Override
  public void close() {
    if (demo != null) {
      demo.close();
    }
    if (process != null) {
      process.close();
    }
  }
}
