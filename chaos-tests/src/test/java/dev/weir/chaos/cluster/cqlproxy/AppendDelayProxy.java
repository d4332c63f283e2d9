package dev.weir.chaos.cluster.cqlproxy;

import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.node.embedded.CassandraMember;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A CQL proxy that delays each message insert by a random choice of delays, so messages are stored
 * out of id order. Other statements pass immediately. Nodes need {@link
 * DatabaseFaultProxy#NODE_FLAG}.
 */
public final class AppendDelayProxy implements AutoCloseable {

  private static final String INSERT = "INSERT INTO messages";

  private final List<Duration> delays;
  private final SplittableRandom random;
  private final Set<ByteBuffer> inserts = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService later =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("slow-appends").factory());
  private final CqlProxy proxy;

  private AppendDelayProxy(RegionPlan region, List<Duration> delays, long seed) {
    this.delays = delays;
    this.random = new SplittableRandom(seed);
    this.proxy =
        CqlProxy.start(
            new InetSocketAddress(region.databaseAddress(), CassandraMember.CQL_PORT),
            Conversation::new);
  }

  /** Starts a proxy in front of a region's database. */
  public static AppendDelayProxy before(RegionPlan region, List<Duration> delays, long seed) {
    return new AppendDelayProxy(region, delays, seed);
  }

  /** Returns the settings that point nodes at this proxy. */
  public Map<String, String> settings() {
    return Map.of("database.contact-points", proxy.address().toString());
  }

  private synchronized Duration delay() {
    return delays.get(random.nextInt(delays.size()));
  }

  private final class Conversation implements CqlFilter {

    private static final int PREPARED = 4;

    private final Set<Short> preparing = ConcurrentHashMap.newKeySet();

    @Override
    public void onRequest(CqlFrame request, ProxiedCqlConnection line) throws IOException {
      if (request.opcode() == CqlFrame.EXECUTE
          && inserts.contains(CqlExecuteRequest.of(request).id())) {
        var _ = later.schedule(() -> ask(request, line), delay().toNanos(), TimeUnit.NANOSECONDS);
        return;
      }
      if (request.opcode() == CqlFrame.PREPARE
          && new String(request.body(), StandardCharsets.UTF_8).contains(INSERT)) {
        preparing.add(request.stream());
      }
      line.sendToDatabase(request);
    }

    private static void ask(CqlFrame request, ProxiedCqlConnection line) {
      try {
        line.sendToDatabase(request);
      } catch (IOException _) {
        // The connection is closed, which the node sees too.
      }
    }

    @Override
    public void onResponse(CqlFrame answer, ProxiedCqlConnection line) throws IOException {
      ByteBuffer body = ByteBuffer.wrap(answer.body());
      if (preparing.remove(answer.stream()) && answer.isResult() && body.getInt() == PREPARED) {
        byte[] id = new byte[body.getShort()];
        body.get(id);
        inserts.add(ByteBuffer.wrap(id));
      }
      line.answer(answer);
    }
  }

  @Override
  public void close() {
    later.shutdownNow();
    proxy.close();
  }
}
