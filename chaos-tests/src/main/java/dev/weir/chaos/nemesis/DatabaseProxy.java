package dev.weir.chaos.nemesis;

import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A CQL proxy that fails a configurable share of statements and forwards the rest unchanged. Nodes
 * must be started with {@link #NODE_FLAG}.
 */
public final class DatabaseProxy implements AutoCloseable {

  /** JVM flag that pins a node's driver to protocol version 4, which the proxy can parse. */
  public static final String NODE_FLAG = "-Ddatastax-java-driver.advanced.protocol.version=V4";

  private final CqlProxy proxy;
  private final Map<CqlError, AtomicLong> told = new EnumMap<>(CqlError.class);
  private final Random random;
  private final AtomicLong lost = new AtomicLong();
  private volatile double share;
  private volatile double refusedShare;
  private volatile double lostShare;

  private DatabaseProxy(InetSocketAddress database, long seed) {
    this.random = new Random(seed);
    for (CqlError error : CqlError.values()) {
      told.put(error, new AtomicLong());
    }
    this.proxy = CqlProxy.start(database, Spoiler::new);
  }

  /**
   * Listens on the local address that routes to the database.
   *
   * @param seed decides which statements fail
   */
  public static DatabaseProxy start(InetSocketAddress database, long seed) {
    return new DatabaseProxy(database, seed);
  }

  /**
   * Starts a proxy in front of a region's database.
   *
   * @param seed decides which statements fail
   */
  public static DatabaseProxy before(RegionPlan region, long seed) {
    return start(new InetSocketAddress(region.databaseAddress(), CassandraMember.CQL_PORT), seed);
  }

  /** Returns the settings that point nodes at this proxy. */
  public Map<String, String> settings() {
    return Map.of("database.contact-points", address().toString());
  }

  public NodeAddress address() {
    return proxy.address();
  }

  /** Fails this share (0 to 1) of prepared statements with errors of all kinds. */
  public void spoil(double part) {
    share = part;
  }

  /** Fails this share (0 to 1) of prepared statements with UNAVAILABLE. */
  public void refuse(double part) {
    refusedShare = part;
  }

  /** Drops this share (0 to 1) of the responses to writes. */
  public void lose(double part) {
    lostShare = part;
  }

  /** Returns the number of applied writes whose response was dropped. */
  public long lost() {
    return lost.get();
  }

  /** Returns how often this error was injected. */
  public long told(CqlError error) {
    return told.getOrDefault(error, new AtomicLong()).get();
  }

  /** Returns the total number of injected errors. */
  public long told() {
    return told.values().stream().mapToLong(AtomicLong::get).sum();
  }

  /** Injects errors into one connection. */
  private final class Spoiler implements CqlFilter {

    private final Set<Short> statements = ConcurrentHashMap.newKeySet();

    @Override
    public void asked(CqlFrame question, CqlLine line) throws IOException {
      if (question.isStatement() && random.nextDouble() < refusedShare) {
        tell(question, CqlError.UNAVAILABLE, line);
      } else if (question.isStatement() && isSpoiledBefore()) {
        tell(question, CqlError.ofUndone(random), line);
      } else {
        if (question.isStatement()) {
          statements.add(question.stream());
        }
        line.ask(question);
      }
    }

    @Override
    public void answered(CqlFrame answer, CqlLine line) throws IOException {
      boolean isOfStatement = statements.remove(answer.stream());
      if (isOfStatement && answer.isResult() && isSpoiledAfter()) {
        tell(answer, answer.isRows() ? CqlError.READ_TIMEOUT : CqlError.WRITE_TIMEOUT, line);
      } else if (isOfStatement && answer.isDone() && random.nextDouble() < lostShare) {
        lost.incrementAndGet();
      } else {
        line.answer(answer);
      }
    }
  }

  /** Half of the errors are injected before the statement reaches the database. */
  private boolean isSpoiledBefore() {
    return random.nextDouble() < share / 2;
  }

  private boolean isSpoiledAfter() {
    double half = share / 2;
    return random.nextDouble() < half / (1 - half);
  }

  private void tell(CqlFrame frame, CqlError error, CqlLine line) throws IOException {
    line.answer(frame.answeredBy(error));
    told.getOrDefault(error, new AtomicLong()).incrementAndGet();
  }

  @Override
  public void close() {
    proxy.close();
  }
}
