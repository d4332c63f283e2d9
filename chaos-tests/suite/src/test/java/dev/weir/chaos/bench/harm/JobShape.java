package dev.weir.chaos.bench.harm;

import dev.weir.chaos.bench.harm.JobRun.Load;
import dev.weir.chaos.bench.harm.JobRun.Size;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A database, and the loads and faults on it. */
record JobShape(String name, Size size, Consumer<JobRun> setUp) {

  /** Serves 2,000 reads of 1 ms a second. */
  private static final Size ONE_NODE = new Size(1, 1, 2);

  /** Serves 1,500 reads of 4 ms a second. */
  private static final Size CASSANDRA = new Size(6, 1, 2);

  /** Serves 3,000 reads of 4 ms a second. */
  private static final Size SCYLLA = new Size(3, 8, 1);

  static final JobShape READS = beside("reads", CASSANDRA, JobShape::job);

  /** Twice the capacity, as a new load. */
  static final JobShape OPEN_JOB =
      beside("open job", CASSANDRA, run -> run.load("job").perSecond(3_000).costing(4));

  /** Twice the capacity, which is 600 a second, at the usual rate. */
  static final JobShape TURNS_COSTLY =
      beside(
          "turns costly",
          SCYLLA,
          run -> {
            Load application = run.first().perSecond(1_200).costing(2);
            run.at(0, () -> application.costing(20));
          });

  /** The job has been running for longer than the application. */
  static final JobShape OLD_JOB =
      new JobShape(
          "old job",
          CASSANDRA,
          run -> {
            run.load("application").perSecond(300).costing(0.2);
            job(run).fromTheStart();
          });

  /** Closed loops that saturate the database. */
  static List<JobShape> jobs() {
    return List.of(
        beside("one node", ONE_NODE, run -> job(run).costing(1)),
        beside(
            "slow first answers",
            ONE_NODE,
            run -> {
              job(run).costing(0.4);
              run.at(0, () -> run.database.pause(0, 0.15));
            }),
        READS,
        beside("many shards", SCYLLA, run -> job(run).callers(1_000)),
        beside("writes", CASSANDRA, run -> job(run).costing(2).writes = true),
        beside(
            "same statement",
            CASSANDRA,
            run -> {
              Load job = job(run);
              job.statement = run.first().costing(4).statement;
              job.processes = 200;
            }),
        beside(
            "busy application",
            CASSANDRA,
            run -> {
              run.first().perSecond(1_500).costing(2);
              job(run).callers(300).costing(8);
            }));
  }

  /** Jobs that get no error directly, but would after a little more delay. */
  static List<JobShape> fragileJobs() {
    return List.of(
        beside("impatient", ONE_NODE, run -> job(run).costing(1).callers(900).timeoutSeconds = 0.6),
        beside("near its timeout", ONE_NODE, run -> job(run).costing(1).callers(3_200)),
        READS.and("beside a slow replica", run -> slowDown(run, 20, 1, 400)));
  }

  /** Loads that a throttle could only harm. */
  static List<JobShape> harmless() {
    JobShape light = beside("", CASSANDRA, run -> lightJob(run, 40));
    JobShape wider = beside("", CASSANDRA, run -> lightJob(run, 100));
    return List.of(
        new JobShape("lone job", CASSANDRA, JobShape::job),
        beside(
            "distant",
            CASSANDRA,
            run -> {
              run.first().networkMillis = 80;
              lightJob(run, 150).networkMillis = 80;
            }),
        beside("surge", CASSANDRA, run -> run.load("surge").perSecond(1_000).costing(4)),
        beside("surge to 95 %", CASSANDRA, run -> run.load("surge").perSecond(1_410).costing(4)),
        light.and(
            "long pause",
            run -> run.at(20, () -> IntStream.range(0, 6).forEach(i -> run.database.pause(i, 3)))),
        light.and("short pauses", run -> run.every(2, i -> run.database.pause(i % 6, 0.3))),
        wider.and("slow replica", run -> slowDown(run, 10, 1, 400)),
        wider.and("all replicas slow", run -> slowDown(run, 10, 6, 100)));
  }

  /** Draws a job that saturates the database, or else a light job and a fault. */
  static JobShape drawn(long seed, boolean saturates) {
    var sizes = new SplittableRandom(seed);
    int nodes = sizes.nextInt(3, 7);
    int cores = sizes.nextInt(2, 7);
    Size size = sizes.nextBoolean() ? new Size(nodes, cores, 1) : new Size(nodes, 1, cores);
    long rest = sizes.nextLong();
    return beside(
        "seed " + seed,
        size,
        run -> {
          var random = new SplittableRandom(rest);
          double readMillis = 500.0 * nodes * cores;
          double steadyRate = between(random, 100, 800);
          run.first()
              .perSecond(steadyRate)
              .costing(Math.min(2, between(random, 0.02, 0.4) * readMillis / steadyRate));
          Load job = run.load("job");
          job.writes = random.nextInt(3) == 0;
          job.processes = (int) between(random, 1, 200);
          job.spread = random.nextDouble(0.2, 1.1);
          double rate = between(random, 500, 2_500);
          double fullMillis = readMillis / rate / (job.writes ? 1.5 : 1);
          if (saturates) {
            job.costing(fullMillis).callers((int) (rate * between(random, 0.08, 0.6)));
          } else {
            job.networkMillis = between(random, 2, 60);
            double millis = between(random, 0.05, 0.3) * fullMillis;
            job.costing(millis)
                .callers((int) Math.max(2, rate * (job.networkMillis + millis) / 1e3));
            drawFault(run, random);
          }
        });
  }

  private static void drawFault(JobRun run, SplittableRandom random) {
    int nodes = run.database.nodes;
    double millis = between(random, 20, 600);
    switch (random.nextInt(3)) {
      case 0 -> slowDown(run, random.nextDouble(30), random.nextInt(1, nodes + 1), millis);
      case 1 -> run.every(between(random, 2, 10), i -> run.database.pause(i % nodes, millis / 1e3));
      default -> {
        slowDown(run, 10, 1, millis);
        slowDown(run, random.nextDouble(15, 50), 1, 0);
      }
    }
  }

  private static double between(SplittableRandom random, double low, double high) {
    return low * Math.pow(high / low, random.nextDouble());
  }

  private static JobShape beside(String name, Size size, Consumer<JobRun> more) {
    return new JobShape(name, size, JobRun::application).and(name, more);
  }

  private static Load job(JobRun run) {
    return run.load("job").callers(500).costing(4);
  }

  /** It leaves the database mostly idle, so that any wait costs it throughput. */
  private static Load lightJob(JobRun run, int callers) {
    Load job = run.load("job").callers(callers).costing(0.5);
    job.networkMillis = 20;
    return job;
  }

  private static void slowDown(JobRun run, double second, int nodes, double millis) {
    run.at(second, () -> Arrays.fill(run.database.slowMillis, 0, nodes, millis));
  }

  JobShape and(String otherName, Consumer<JobRun> more) {
    return new JobShape(otherName, size, setUp.andThen(more));
  }

  JobRun run(int weirNodes, int seed) {
    var run = new JobRun(size, weirNodes, 1_000L * seed + name.hashCode());
    setUp.accept(run);
    return run.run();
  }

  @Override
  public String toString() {
    return name;
  }
}
