package dev.weir.node.embedded;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Cassandra cluster on this machine, with one or more data centers. Each member is a child
 * process, and its data survives restarts.
 *
 * <p>When {@link #start} returns, every member serves CQL, sees all others alive and lists them to
 * drivers. If this process dies, each child flushes and exits within ten seconds.
 */
public final class EmbeddedCassandra implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCassandra.class);

  /** How long to wait for the orphan of a killed run: its own limit plus a margin. */
  private static final Duration ORPHAN_LIMIT = Duration.ofSeconds(12);

  private final DatabaseSpec spec;
  private final CassandraLauncher launcher;
  private final Map<String, MemberProcess> processes = new ConcurrentHashMap<>();

  private EmbeddedCassandra(DatabaseSpec spec, CassandraLauncher launcher) {
    this.spec = spec;
    this.launcher = launcher;
  }

  /** Starts a database with the jars under Weir's directory. */
  public static EmbeddedCassandra start(DatabaseSpec spec) {
    return start(spec, CassandraInstallation.located());
  }

  /**
   * Starts all members together and blocks until the cluster is ready. The first start builds the
   * {@link StartupCache}, which takes half a minute.
   *
   * @throws DatabaseException if a port or the directory is taken, the jars are missing, a member
   *     dies or the start limit passes; then nothing is left running
   */
  public static EmbeddedCassandra start(DatabaseSpec spec, CassandraInstallation installation) {
    EmbeddedCassandra database = launch(spec, installation);
    database.awaitReady();
    return database;
  }

  /** Like {@link #start}, but returns while the members start. Call {@link #awaitReady} next. */
  public static EmbeddedCassandra launch(DatabaseSpec spec, CassandraInstallation installation) {
    training(installation).ifPresent(CacheTraining::run);
    return launchWithoutTraining(spec, installation);
  }

  /** Returns the training of the members' start-up cache; empty if their JDK has no such cache. */
  public static Optional<CacheTraining> training(CassandraInstallation installation) {
    return StartupCache.training(StartupCache.launcher(installation));
  }

  /** Like {@link #launch}, but leaves the {@link #training} to the caller. */
  public static EmbeddedCassandra launchWithoutTraining(
      DatabaseSpec spec, CassandraInstallation installation) {
    var database = new EmbeddedCassandra(spec, StartupCache.launcher(installation));
    spec.members().forEach(database::requireFree);
    database.killOnFailure(() -> spec.members().forEach(database::launch));
    return database;
  }

  /** Blocks until the cluster is ready. Fails like {@link #start}. */
  public void awaitReady() {
    killOnFailure(this::awaitCluster);
  }

  private void killOnFailure(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      processes.values().forEach(MemberProcess::kill);
      throw e;
    }
  }

  public DatabaseSpec spec() {
    return spec;
  }

  /** Returns the CQL addresses of all members, running or not, in the spec's order. */
  public List<InetSocketAddress> contactPoints() {
    return spec.members().stream().map(CassandraMember::contactPoint).toList();
  }

  /** Returns the CQL addresses of one data center. */
  public List<InetSocketAddress> contactPoints(String dataCenter) {
    return spec.members().stream()
        .filter(member -> member.dataCenter().equals(dataCenter))
        .map(CassandraMember::contactPoint)
        .toList();
  }

  /** The process id of a running member. */
  public long pid(String name) {
    return running(name).pid();
  }

  public boolean isRunning(String name) {
    MemberProcess process = processes.get(member(name).name());
    return process != null && process.isAlive();
  }

  /** Describes the status and likely cause of a member that has exited. */
  public String describeExit(String name) {
    return Objects.requireNonNull(processes.get(name)).describeExit();
  }

  /** Stops a member gracefully, if it runs: it flushes, notifies the others, and exits. */
  public void stop(String name) {
    if (isRunning(name)) {
      MemberProcess process = running(name);
      process.requestStop();
      process.awaitExit(spec.tuning().stopLimit());
    }
  }

  /** Kills a member (SIGKILL) and waits for its exit. */
  public void kill(String name) {
    running(name).kill();
  }

  /**
   * Stops the member if it runs, starts it again, and blocks until it and all other running members
   * see one another.
   */
  public void restart(String name) {
    stop(name);
    CassandraMember member = member(name);
    requireFree(member);
    launch(member);
    awaitCluster();
  }

  /** Stops all members gracefully, in parallel. A member that exceeds the stop limit is killed. */
  @Override
  public void close() {
    List<MemberProcess> stopping =
        processes.values().stream().filter(MemberProcess::isAlive).toList();
    stopping.forEach(MemberProcess::requestStop);
    stopping.forEach(process -> process.awaitExit(spec.tuning().stopLimit()));
  }

  private void requireFree(CassandraMember member) {
    DirectoryLock.requireFree(directory(member), ORPHAN_LIMIT);
    PortCheck.requireFree(member);
  }

  private void launch(CassandraMember member) {
    MemberDirectory directory = directory(member);
    directory.configure(spec, member);
    List<String> command = launcher.command(directory, spec.tuning());
    processes.put(member.name(), MemberProcess.launch(member, directory, command));
    LOG.info(
        "starting database member {} on {}:{}, files in {}",
        member.name(),
        member.address(),
        member.cqlPort(),
        directory.root());
  }

  /**
   * Waits until all members serve CQL and report their identity, then until each sees all those
   * identities. The generation in an identity rules out gossip from an earlier run.
   */
  private void awaitCluster() {
    List<MemberProcess> alive = processes.values().stream().filter(MemberProcess::isAlive).toList();
    List<CompletableFuture<String>> started = alive.stream().map(MemberProcess::started).toList();
    CompletableFuture<Void> ready =
        TimedFutures.forAll(started)
            .thenCompose(_ -> {
              String identities =
                  String.join(" ", started.stream().map(CompletableFuture::join).toList());
              return TimedFutures.forAll(alive.stream().map(p -> p.sees(identities)).toList());
            });
    TimedFutures.untilDone(
        ready,
        spec.tuning().startLimit(),
        "all members of %s are ready; their logs are below %s"
            .formatted(spec.clusterName(), spec.directory()));
  }

  private MemberDirectory directory(CassandraMember member) {
    return new MemberDirectory(spec.directory().resolve(member.name()));
  }

  private CassandraMember member(String name) {
    return spec.members().stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("no member '%s' in %s".formatted(name, spec)));
  }

  private MemberProcess running(String name) {
    @Nullable MemberProcess process = processes.get(member(name).name());
    if (process == null || !process.isAlive()) {
      throw new DatabaseException(Reason.NOT_RUNNING, "member '%s' is not running".formatted(name));
    }
    return process;
  }
}
