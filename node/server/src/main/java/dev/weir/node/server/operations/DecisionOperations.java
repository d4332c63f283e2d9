package dev.weir.node.server.operations;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import dev.weir.node.foundation.text.ShellQuoting;
import dev.weir.node.region.failover.catchup.CatchUp;
import dev.weir.node.region.failover.catchup.CatchUpProgress;
import dev.weir.node.region.failover.decision.Claim;
import dev.weir.node.region.failover.decision.Claims;
import dev.weir.node.region.failover.decision.LwtRegion;
import dev.weir.node.region.failover.decision.ModeLease;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.region.failover.decision.RoutingMode;
import dev.weir.node.server.admin.DecisionView;
import dev.weir.node.server.operations.advice.Rule;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shows operators where the region runs {@code LOCAL_*} statements during a failover. It also
 * accepts their reports that an outage is repaired or a node is dead.
 *
 * <p>Each node records where it runs those statements in a database row, its {@link Claim}. After
 * the outage, the {@link CatchUp} repairs the partitions that were written elsewhere.
 */
public final class DecisionOperations {

  public static final MetricGroup METRICS = new MetricGroup("CQL failover of a whole region");

  private static final Metric ROUTING_MODE =
      METRICS
          .gauge("weir.failover.stance")
          .label("stance", RoutingMode.class)
          .help(
              "1 for the routing mode in which the node serves LOCAL_ONE and LOCAL_QUORUM, else"
                  + " 0.");
  public static final Metric NEEDS_REPAIR =
      METRICS
          .gauge("weir.failover.behind")
          .help("1 from the region's switch until its catch-up or repair has ended, else 0.");
  public static final Metric BLOCKED =
      METRICS
          .gauge("weir.failover.blocked")
          .help(
              "1 if an absent node's claim is in the way, cql.failover differs between the nodes,"
                  + " or the node cannot read the claims, else 0.");

  private static final int TIMEOUT_SECONDS = 3;
  private static final int MAX_NAMED = 3;
  private static final String ALL = "every keyspace that spans the regions";
  private static final String STATUS = "weir region status";

  private final String self;
  private final Region region;
  private final Region failoverRegion;
  private final RegionLock lock;
  private final Supplier<Map<String, String>> endpoints;
  private final CatchUp catchUp;
  private Set<String> present = Set.of();

  /**
   * Creates the operations of one node.
   *
   * @param endpoints the {@code cql.failover} of each endpoint in the region's cluster
   */
  public DecisionOperations(
      NodeId self,
      Region region,
      Region failoverRegion,
      RegionLock lock,
      Supplier<Map<String, String>> endpoints) {
    this.self = self.name();
    this.region = region;
    this.failoverRegion = failoverRegion;
    this.lock = lock;
    this.endpoints = endpoints;
    this.catchUp = new CatchUp(self.name(), lock, this::isPresent);
  }

  public Region region() {
    return region;
  }

  public Region failoverRegion() {
    return failoverRegion;
  }

  public RegionLock lock() {
    return lock;
  }

  public CatchUp catchUp() {
    return catchUp;
  }

  /** Call when the members' states have changed. One thread only. */
  public void onMembersChanged() {
    Set<String> now = Set.copyOf(endpoints.get().keySet());
    if (!now.equals(present)) {
      present = now;
      lock.onMembersChanged();
    }
  }

  private boolean isPresent(String node) {
    return node.equals(self) || endpoints.get().containsKey(node);
  }

  public void registerMetrics(MeterRegistry registry) {
    for (RoutingMode routingMode : RoutingMode.values()) {
      ROUTING_MODE.observe(
          registry,
          () -> lock.current().routingMode() == routingMode ? 1 : 0,
          Metric.labelValue(routingMode));
    }
    NEEDS_REPAIR.observe(registry, () -> lock.status().claims().needsRepair() ? 1 : 0);
    BLOCKED.observe(registry, () -> obstacles(lock.status()).findAny().isPresent() ? 1 : 0);
  }

  /** Returns what this node knows. Does not block. */
  public DecisionView view() {
    RegionLock.Status status = lock.status();
    Claims claims = status.claims();
    return new DecisionView(
        failoverRegion.name(),
        Metric.labelValue(status.modeLease().routingMode()),
        Metric.labelValue(status.modeLease().lwtRegion()),
        claims.needsRepair(),
        claims.outage().stream().boxed().findAny(),
        status.problem(),
        claims.active().stream()
            .sorted(Comparator.comparing(Claim::node))
            .map(claim ->
                new DecisionView.Holder(
                    claim.node(),
                    Metric.labelValue(claim.routingMode()),
                    Metric.labelValue(claim.lwtRegion()),
                    isPresent(claim.node())))
            .toList(),
        callers(status.modeLease()),
        Stream.concat(obstacles(status), failback(status).stream()).toList(),
        catchUp.progress().map(CatchUpProgress::describe));
  }

  private String callers(ModeLease modeLease) {
    String plain =
        switch (modeLease.routingMode()) {
          case HOME -> "run in " + region;
          case WAITING -> "wait for the switch to " + failoverRegion;
          case AWAY -> "run in %s, and may miss %s's last writes".formatted(failoverRegion, region);
          case BOTH ->
              modeLease.holdsHome()
                  ? "run in "
                      + region
                      + (modeLease.needsRepair()
                          ? ", and quorum reads check the outage's rows"
                          : "")
                  : "need both regions, except reads at LOCAL_ONE";
          case FALLBACK -> "run in %s, with the fallback mark".formatted(region);
        };
    String serial =
        switch (modeLease.lwtRegion()) {
          case HOME ->
              modeLease.routingMode() == RoutingMode.AWAY
                  ? "fails until %s's database is back, or is declared lost".formatted(region)
                  : modeLease.routingMode() == RoutingMode.BOTH && !modeLease.holdsHome()
                      ? "fails"
                      : "runs in " + region;
          case REFUGE -> "runs in " + failoverRegion;
          case NOWHERE -> "fails";
        };
    return "LOCAL_ONE and LOCAL_QUORUM %s. LOCAL_SERIAL %s. Weir's own clients %s."
        .formatted(
            plain,
            serial,
            modeLease.routingMode() == RoutingMode.AWAY
                ? "fail over too"
                : "follow each node's breaker");
  }

  private Stream<DecisionView.Step> obstacles(RegionLock.Status status) {
    if (status.orders().failoverRegionLost()) {
      return Stream.empty();
    }
    if (status.problem().isPresent()) {
      String effect =
          status.modeLease().routingMode() == RoutingMode.HOME
              ? "its CQL traffic cannot fail over."
              : "its LOCAL_* statements %s. If %s is gone, declare it lost."
                  .formatted(
                      lock.allowsFallbacks() ? "get the fallback mark" : "may fail",
                      failoverRegion);
      String cause =
          "%s cannot read its claims in %s, so %s Last error: %s"
              .formatted(region, failoverRegion, effect, status.problem().get());
      return Stream.of(step(Rule.REFUGE_UNREACHABLE, region.name(), cause, STATUS));
    }
    return Stream.concat(absentNodes(status), otherSettings());
  }

  /** Returns a task for each node with another {@code cql.failover}. */
  private Stream<DecisionView.Step> otherSettings() {
    String own = lock.allowsFallbacks() ? "auto" : "region";
    return new TreeMap<>(endpoints.get())
        .entrySet().stream()
            .filter(each -> !each.getValue().equals(own))
            .limit(MAX_NAMED)
            .map(each ->
                step(
                    Rule.FAILOVER_SETTING_DIFFERS,
                    each.getKey(),
                    ("%s has another cql.failover than %s, so the guarantee of %s does not cover"
                            + " its drivers. Give all nodes one value.")
                        .formatted(each.getKey(), self, own),
                    STATUS));
  }

  /**
   * Returns a task for each absent node whose claim can block a failover or a return. An expired
   * claim does so only when lightweight transactions have to move.
   */
  private Stream<DecisionView.Step> absentNodes(RegionLock.Status status) {
    boolean expires = lock.allowsFallbacks() && status.modeLease().lwtRegion() != LwtRegion.NOWHERE;
    return names(
            status.claims(), claim -> !isPresent(claim.node()) && !(expires && claim.isLeased()))
        .map(node ->
            step(
                Rule.ABSENT_NODE_CLAIMS,
                node,
                ("%s is absent, and its claim can keep %s from leaving or returning. Start the"
                        + " node. Forget it only if its process has ended.")
                    .formatted(node, region),
                "weir region forget %s %s --yes-i-am-sure"
                    .formatted(region, ShellQuoting.quoted(node))));
  }

  private Optional<DecisionView.Step> failback(RegionLock.Status status) {
    Claims claims = status.claims();
    if (!claims.needsRepair() || status.orders().failoverRegionLost()) {
      return Optional.empty();
    }
    if (claims.outage().isEmpty()) {
      String away =
          names(claims, claim -> claim.routingMode() == RoutingMode.AWAY)
              .collect(Collectors.joining(", "));
      String cause =
          "%s serves CQL through %s, on %s. Bring its database back; the catch-up or a repair follows."
              .formatted(region, failoverRegion, away);
      return Optional.of(step(Rule.REGION_BEHIND, region.name(), cause, STATUS));
    }
    String lacks = "The database of %s may lack the outage's writes".formatted(region);
    String restore =
        "weir region restore %s --repaired %s".formatted(region, claims.outage().getAsInt());
    return Optional.of(
        CatchUp.reasonForFullRepair(status)
            .map(reason ->
                regionBehind("%s, and %s. %s".formatted(lacks, reason, repair(ALL)), restore))
            .or(() -> catchUp.progress().flatMap(progress -> advise(progress, lacks, restore)))
            .orElseGet(() ->
                regionBehind(
                    "%s. %s"
                        .formatted(
                            lacks,
                            catchUp.workers(claims).isEmpty()
                                ? "The catch-up starts when a node reaches it."
                                : "The catch-up runs."),
                    "weir status")));
  }

  /** Returns what the operator should do beside the catch-up, if anything. */
  private Optional<DecisionView.Step> advise(
      CatchUpProgress progress, String lacks, String restore) {
    String rebuild =
        progress.expired().isEmpty()
            ? ""
            : " If rows of %s are ever deleted, a repair brings them back: rebuild instead, as the runbook says."
                .formatted(String.join(", ", progress.expired()));
    String named = "%s, and %s.%s".formatted(lacks, progress.describeNeedRepair(), rebuild);
    if (progress.hasEnded() && !progress.needRepair().isEmpty()) {
      return Optional.of(regionBehind(named + " " + repair("these tables"), restore));
    }
    if (!progress.expiring().isEmpty()) {
      String cause =
          "%s. The gc_grace_seconds of %s would pass before the catch-up ends. Raise them now."
              .formatted(lacks, String.join(", ", progress.expiring()));
      return Optional.of(regionBehind(cause, "weir status"));
    }
    if (progress.quickerRepair().isPresent()) {
      CatchUpProgress.OwnRepair own = progress.quickerRepair().orElseThrow();
      String cause =
          "%s. The catch-up needs about %s, and the database's own repair perhaps %s.%s %s"
              .formatted(
                  lacks,
                  CatchUpProgress.describe(progress.counts().timeLeft().orElseThrow()),
                  CatchUpProgress.describe(own.time()),
                  rebuild,
                  repair(String.join(", ", own.tables())));
      return Optional.of(regionBehind(cause, restore));
    }
    // The command would end the catch-up of the other tables too.
    return progress.needRepair().isEmpty()
        ? Optional.empty()
        : Optional.of(regionBehind(named + " The other tables' catch-up runs.", "weir status"));
  }

  private static String repair(String what) {
    return "Note this command, repair %s, and then run it.".formatted(what);
  }

  private DecisionView.Step regionBehind(String cause, String command) {
    return step(Rule.REGION_BEHIND, region.name(), cause, command);
  }

  private static Stream<String> names(Claims claims, Predicate<Claim> test) {
    return claims.active().stream()
        .filter(test)
        .map(Claim::node)
        .distinct()
        .sorted()
        .limit(MAX_NAMED);
  }

  private static DecisionView.Step step(Rule rule, String subject, String cause, String command) {
    return new DecisionView.Step(rule.toString(), subject, cause, command);
  }

  /** Records an operator's report that the outage with this number is repaired. Blocks. */
  void markRepaired(int outage) {
    if (!await(lock.markRepaired(outage))) {
      throw WeirException.invalid(
          ("%s is not the number of %s's latest outage. Unless it is mistyped, a node has been"
                  + " away since: note the number in weir region status, and repair again")
              .formatted(outage, region));
    }
  }

  /** Retires a dead node's claim. Blocks. */
  void forget(String node) {
    if (isPresent(node)) {
      throw WeirException.invalid("%s is running; a clean stop retires its claim".formatted(node));
    }
    if (!await(lock.forget(node))) {
      throw WeirException.invalid(
          "%s has no claim in %s: see weir region status".formatted(node, region));
    }
  }

  private boolean await(CompletionStage<Boolean> change) {
    try {
      return change.toCompletableFuture().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new WeirException(
          ErrorCode.UNAVAILABLE,
          "%s, which keeps the claims of %s, does not answer".formatted(failoverRegion, region),
          e);
    }
  }
}
