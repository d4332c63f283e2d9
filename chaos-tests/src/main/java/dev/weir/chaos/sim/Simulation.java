package dev.weir.chaos.sim;

import dev.weir.chaos.checker.CheckerSettings;
import dev.weir.chaos.checker.Checkers;
import dev.weir.chaos.checker.Verdict;
import dev.weir.chaos.evidence.Breach;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.evidence.Queries;
import dev.weir.chaos.evidence.Recovery;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.history.RecordedHistory;
import dev.weir.chaos.sim.cluster.SimClient;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.faults.Leads;
import dev.weir.chaos.sim.faults.Trouble;
import dev.weir.chaos.sim.kernel.Agenda;
import dev.weir.chaos.sim.kernel.Chance;
import dev.weir.chaos.sim.kernel.Network;
import dev.weir.chaos.sim.probe.Probes;
import dev.weir.chaos.workload.Crowd;
import dev.weir.chaos.workload.Home;
import dev.weir.chaos.workload.SessionLoad;
import dev.weir.chaos.workload.SessionLoadConfig;
import dev.weir.messages.Durability;
import dev.weir.node.NodeConfig;
import dev.weir.topology.ChannelId;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * One run of a plan, from the first node's start to the verdict.
 *
 * <pre>
 *   form cluster ─► load and faults ─► heal ─► load only ─► drain ─► read everything ─► check
 * </pre>
 */
public final class Simulation {

  private static final long FIRST_CHANNEL = 1;
  private static final Duration FORMING = Duration.ofSeconds(60);
  private static final Duration CONNECTING = Duration.ofSeconds(2);
  private static final Duration WARM = Duration.ofSeconds(5);

  /** The time allowed for recovery after the last fault. */
  private static final Duration RECOVERY = Duration.ofSeconds(10);

  /** The time allowed for all requests to end and all hints to arrive. */
  private static final Duration ENDING = Duration.ofSeconds(120);

  /** In one region a read passes two flights: at its node and at the owner. */
  private static final int FLIGHTS = 2;

  /** With several regions a third flight precedes the database. */
  private static final int FLIGHTS_OF_REGIONS = 3;

  /** Smaller flights cannot be expected to halve the number of queries. */
  private static final int COMPANY = 4;

  /** Maximum replication lag without faults. */
  private static final Duration REPLICATED = Duration.ofSeconds(1);

  /** Bursts per group that a baseline for goodput needs. */
  private static final int GANGS = 3;

  /** Two round trips between regions: one to read and one to repair. */
  private static final int FAR_TRIPS = 4;

  private static final Duration FAR_LIMIT = Duration.ofMillis(300);

  /** The difference between two clocks at opposite ends of the tolerated error. */
  private static final Duration PROMISED_SKEW = Duration.ofMinutes(1);

  private static final Duration MOST_SKEW = Duration.ofHours(2);
  private static final int MOST_TOLD = 5;

  /** Minimum for a valid run of five minutes; proportionally fewer for a shorter run. */
  private static final int LEAST_OPERATIONS = 1_000;

  private static final long USUAL_SECONDS = 300;
  private static final int LEAST_SAMPLES = 100;

  private final SimPlan plan;
  private final Stage stage;
  private final Agenda agenda;
  private final List<Breach> breaches = new ArrayList<>();
  private final Observations observations = new Observations();
  private final Breakers breakers;
  private final Lookout lookout;
  private final Leads leads;
  private final Company company;
  private final Crowd crowd;
  private final SessionLoad load;
  private final Probes probes;
  private final Map<PlannedFault, Trouble> troubles = new LinkedHashMap<>();

  private Simulation(SimPlan plan) {
    this.plan = plan;
    this.stage = new Stage(plan.stage(), this::failed);
    this.agenda = stage.agenda();
    this.breakers = new Breakers(stage, breaches);
    this.lookout = new Lookout(stage, observations, breakers);
    this.leads = new Leads(stage);
    this.company = new Company();
    this.crowd =
        new Crowd(
            FIRST_CHANNEL,
            plan.load().channels(),
            agenda.ticker(),
            (how, askedNanos) -> {
              leads.accept(how, askedNanos);
              company.answered(how, askedNanos);
            });
    form();
    this.load = load();
    this.probes =
        new Probes(
            stage, plan.faults().stream().map(PlannedFault::fault).collect(Collectors.toSet()));
    Durability usual = config().store().durability();
    Keepers keepers =
        new Keepers(stage.database(), usual, plan.stage().regions(), FIRST_CHANNEL, breaches);
    load.onRecorded(keepers::recorded);
  }

  /** Runs and checks a plan on the calling thread. */
  public static SimResult run(SimPlan plan) {
    List<Breach> logged = new ArrayList<>();
    try (ErrorLog log = ErrorLog.listen(error -> logged.add(new Breach("crash", error)))) {
      return new Simulation(plan).run(logged);
    }
  }

  /** For the settings that all nodes share. */
  private NodeConfig config() {
    return stage.nodes().getFirst().config();
  }

  private void failed(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    breaches.add(new Breach("crash", text.toString()));
  }

  /**
   * Starts nodes and clients, and runs until the nodes agree and the clients have had time to
   * connect.
   */
  private void form() {
    RandomGenerator random = Chance.of(plan.seed(), "forming");
    for (SimNode node : stage.nodes()) {
      agenda.after(random.nextLong(1_000_000_000), node::start);
    }
    if (!agenda.runUntil(stage::agrees, FORMING.toNanos())) {
      breaches.add(new Breach("I18", "the regions did not form within " + FORMING));
    }
    for (int region = 0; region < plan.stage().regions(); region++) {
      for (int i = 0; i < plan.stage().clients().perRegion(); i++) {
        stage.client(region);
      }
    }
    agenda.runUntil(agenda.nanos() + CONNECTING.toNanos());
  }

  private SessionLoad load() {
    List<Home> homes = new ArrayList<>();
    for (SimClient client : stage.clients()) {
      homes.add(new Home(client.region(), client.client()));
    }
    return new SessionLoad(
        homes,
        new SessionLoadConfig(
            plan.load().sessions(),
            plan.operations(),
            FIRST_CHANNEL,
            plan.load().channels(),
            plan.seed(),
            plan.load().habits()),
        agenda.ticker(),
        new Bursts(agenda, Chance.of(plan.seed(), "bursts"), plan.load()));
  }

  private SimResult run(List<Breach> logged) {
    long begun = agenda.nanos();
    lookout.start();
    for (PlannedFault planned : plan.faults()) {
      Trouble trouble = Trouble.of(planned, stage, crowd);
      troubles.put(planned, trouble);
      agenda.after(planned.begins().toNanos(), trouble::begin);
      agenda.after(planned.begins().plus(planned.lasts()).toNanos(), trouble::heal);
    }
    load.start();
    probes.start(quietTime(begun + plan.length().toNanos()));
    agenda.runUntil(begun + plan.length().minus(SimPlan.CALM).toNanos());
    troubles.values().forEach(Trouble::heal);
    long healed = agenda.nanos();
    agenda.runUntil(begun + plan.length().toNanos());
    long ended = agenda.nanos();
    end();
    new LastReads(stage, plan.load().channels(), observations, breaches)
        .begin(new ChannelId(FIRST_CHANNEL), ENDING);
    agenda.runUntil(agenda.nanos() + RECOVERY.toNanos());
    lookout.finish();
    Alone alone = new Alone(troubles, lookout.unsettled(), begun, healed, ended);
    tellOfStorms(alone);
    if (isWithinPromise()) {
      probes.tell(observations);
      tellWhoIsSpared(alone);
      tellOfRecovery(begun, healed, ended);
    }
    leads.all().forEach(observations::led);
    breaches.addAll(logged);
    crowd.defects().forEach(each -> breaches.add(new Breach("I13", each)));
    for (int region = 0; region < plan.stage().regions(); region++) {
      stage.group(region).usurpations().forEach(each -> breaches.add(new Breach("I10", each)));
    }
    stage.database().sharedNumbers().stream()
        .limit(MOST_TOLD)
        .forEach(each -> breaches.add(new Breach("I8", each)));
    if (isWithinPromise()) {
      load.misnamed().stream()
          .limit(MOST_TOLD)
          .forEach(each -> breaches.add(new Breach("I4", each)));
    }
    RecordedHistory history = load.closeBooks();
    if (isWithinPromise() && config().store().durability() == Durability.REGION) {
      new SlowRegions(alone, history, config().failover().slowCall())
          .tell(plan.faults(), observations);
    }
    Verdict verdict = check(history, isWithinPromise() && areNear() ? alone.calm() : List.of());
    return new SimResult(
        plan.seed(),
        stage.trace().hash(),
        history.size(),
        Duration.ofNanos(agenda.nanos()),
        fired(),
        invalid(history),
        verdict.shares(),
        verdict.judged(),
        breaches,
        history);
  }

  private void tellOfStorms(Alone alone) {
    if (config().flights().waitersPerFlight() >= COMPANY) {
      alone
          .storms()
          .forEach(storm ->
              observations.queried(new Queries("readers in a storm", true, company.in(storm))));
    }
  }

  private void tellOfRecovery(long begun, long healed, long ended) {
    observations.recovered(
        new Recovery(
            calmBefore(begun, healed),
            healed,
            RECOVERY,
            healed + RECOVERY.toNanos() + wholeTimes(ended - healed - RECOVERY.toNanos()),
            plan.load().together(),
            lookout.queues()));
  }

  /** The period from the recovery deadline to the end of the load. */
  private static Period quietTime(long endsNanos) {
    return new Period(endsNanos - SimPlan.CALM.minus(RECOVERY).toNanos(), endsNanos);
  }

  /** Whether Weir promises to recover from all of this run's faults without an operator. */
  private boolean isWithinPromise() {
    return troubles.values().stream().noneMatch(Trouble::isBeyondPromise);
  }

  /** Whether a read of all regions, including its repair, ends well before a node's timeout. */
  private boolean areNear() {
    Network.Distances distances = plan.stage().distances();
    return FAR_TRIPS * distances.farNanos() * (1 + distances.jitter()) < FAR_LIMIT.toNanos();
  }

  /** Skipped if writes wait for every region, because each fault then affects all regions. */
  private void tellWhoIsSpared(Alone alone) {
    if (config().store().durability() == Durability.REGION) {
      alone.tell(
          observations, plan.stage().nodes(), new ChannelId(FIRST_CHANNEL), plan.load().channels());
    }
  }

  /** The baseline before the first fault; empty if it holds too few bursts. */
  private Period calmBefore(long begun, long healed) {
    long first =
        plan.faults().stream()
            .mapToLong(planned -> begun + planned.begins().toNanos())
            .min()
            .orElse(healed);
    long from = Math.min(begun + WARM.toNanos(), first);
    boolean isLong = first - from >= GANGS * plan.load().every().toNanos();
    return new Period(isLong ? first - wholeTimes(first - from) : first, first);
  }

  /** Rounds down to whole burst intervals, so that rates of different periods are comparable. */
  private long wholeTimes(long nanos) {
    long every = plan.load().every().toNanos();
    return nanos / every * every;
  }

  /** Stops the load, then waits for open requests, hints and circuit breakers. */
  private void end() {
    load.finish();
    probes.finish();
    long latest = agenda.nanos() + ENDING.toNanos();
    if (!agenda.runUntil(() -> load.isOver() && crowd.underWay() == 0 && probes.isOver(), latest)) {
      breaches.add(new Breach("I13", "some requests never end"));
    }
    if (!agenda.runUntil(stage.database()::isSettled, latest)) {
      breaches.add(new Breach("model", "the database does not settle"));
    }
    stage.database().repair();
    agenda.runUntil(agenda.nanos() + RECOVERY.toNanos());
    if (!agenda.runUntil(breakers::areClosed, latest)) {
      breaches.add(new Breach("I12", "a database that is well is not taken back"));
    }
  }

  private Verdict check(RecordedHistory history, List<Period> calm) {
    Duration cutOff = config().flights().joinCutOff();
    CheckerSettings settings =
        plan.stage().regions() == 1
            ? CheckerSettings.ofOneRegion(cutOff.multipliedBy(FLIGHTS))
            : CheckerSettings.ofSeveralRegions();
    if (plan.faults().stream().anyMatch(planned -> planned.fault() == Fault.CLOCKS)) {
      settings = settings.skewed(isWithinPromise() ? PROMISED_SKEW : MOST_SKEW);
    }
    Duration replicated = cutOff.multipliedBy(FLIGHTS_OF_REGIONS).plus(REPLICATED);
    Verdict verdict =
        Checkers.all(
            history, observations, settings.withLeastSamples(LEAST_SAMPLES).calm(calm, replicated));
    verdict
        .violations()
        .forEach(each -> breaches.add(new Breach(each.invariant().number(), each.toString())));
    return verdict;
  }

  private Map<Fault, Integer> fired() {
    Map<Fault, Integer> fired = new EnumMap<>(Fault.class);
    troubles.forEach((planned, trouble) -> {
      if (trouble.fired() > 0) {
        fired.merge(planned.fault(), 1, Integer::sum);
      }
    });
    return fired;
  }

  private Optional<String> invalid(RecordedHistory history) {
    List<String> idle =
        troubles.entrySet().stream()
            .filter(each -> each.getValue().fired() <= 0)
            .map(each -> each.getKey().fault().number())
            .toList();
    if (!idle.isEmpty()) {
      return Optional.of("did not fire: " + String.join(", ", idle));
    }
    long seconds = Math.min(USUAL_SECONDS, plan.length().toSeconds());
    return history.size() < LEAST_OPERATIONS * seconds / USUAL_SECONDS
        ? Optional.of("only %d operations".formatted(history.size()))
        : Optional.empty();
  }
}
