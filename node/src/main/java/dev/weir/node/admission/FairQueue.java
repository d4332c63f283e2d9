package dev.weir.node.admission;

import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A start-time fair queue for requests of one priority. The client that has received the least
 * service, in requests and bytes, goes next. A heavy client therefore delays only itself.
 *
 * <p>Guarded by the lock of {@link AdmissionControl}.
 */
final class FairQueue {

  /** Bounds the time between two searches for late requests, because callers may leave. */
  private static final long HORIZON_NANOS = TimeUnit.MILLISECONDS.toNanos(125);

  private final int maxIdle;

  /** Clients with a request queued or in flight. */
  private final Map<Object, ClientQueue> clients = new LinkedHashMap<>();

  /** Recently active clients, oldest first. */
  private final Map<Object, ClientQueue> idle =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, ClientQueue> eldest) {
          return size() > maxIdle;
        }
      };

  /** Clients with a request that may start, in service order. */
  private final NavigableSet<ClientQueue> ready =
      new TreeSet<>(
          Comparator.comparingDouble((ClientQueue client) -> client.virtualTime)
              .thenComparingLong(client -> client.number));

  /** Virtual time of the client served last. New clients start here. */
  private double virtualTime;

  private final ConcurrencyLimit limit;
  private long numbers;
  private int size;

  /** No queued request expires before this time, unless its caller leaves. */
  private long safeUntilNanos;

  /** Creates a queue that remembers the mean answer size of {@code maxIdle} idle clients. */
  FairQueue(ConcurrencyLimit limit, int maxIdle) {
    this.maxIdle = maxIdle;
    this.limit = limit;
  }

  int size() {
    return size;
  }

  /** Whether a request may start. */
  boolean isReady() {
    return !ready.isEmpty();
  }

  /**
   * Adds a request and returns an upper bound on the number of requests ahead of it. Set its {@link
   * QueuedRequest#queuedNanos} first.
   */
  int add(QueuedRequest<?> request) {
    long untilNanos =
        request.queuedNanos + Math.min(HORIZON_NANOS, request.leftNanos(request.queuedNanos));
    if (size == 0 || untilNanos - safeUntilNanos < 0) {
      safeUntilNanos = untilNanos;
    }
    ClientQueue client = clients.computeIfAbsent(request.client, this::activate);
    if (client.waiting.isEmpty()) {
      client.virtualTime = Math.max(client.virtualTime, virtualTime);
    }
    int turns = client.waiting.add(request);
    size++;

    offer(client);
    return Math.min(size - 1, turns * Math.max(1, ready.size()) - 1);
  }

  private ClientQueue activate(Object client) {
    ClientQueue known = idle.remove(client);
    return known == null ? new ClientQueue(client, numbers++, virtualTime) : known;
  }

  private void offer(ClientQueue client) {
    if (client.mayBegin(limit.now())) {
      ready.add(client);
    }
  }

  /** Undoes the latest {@link #add}. */
  void withdraw(QueuedRequest<?> request) {
    ClientQueue client = clients.get(request.client);
    if (client != null) {
      client.waiting.withdraw(request);
      size--;

      retireIfIdle(client);
    }
  }

  private void retireIfIdle(ClientQueue client) {
    if (client.waiting.isEmpty()) {
      ready.remove(client);
    }
    if (client.isIdle()) {
      clients.remove(client.client);
      idle.put(client.client, client);
      if (maxIdle == 0) {
        // Forgotten clients would otherwise return ahead of one with a backlog, again and again.
        virtualTime = Math.max(virtualTime, client.virtualTime);
      }
    }
  }

  /** The request that is next. Requires {@link #isReady}. */
  QueuedRequest<?> peek() {
    return ready.getFirst().waiting.getFirst();
  }

  /** Removes the request that is next. Its client keeps the turn. */
  void skip() {
    ClientQueue client = ready.getFirst();
    var _ = client.waiting.removeFirst();
    size--;
    retireIfIdle(client);
  }

  /** Dequeues the next request. Requires {@link #isReady}. */
  QueuedRequest<?> next() {
    ClientQueue client = ready.removeFirst();
    virtualTime = Math.max(virtualTime, client.virtualTime);
    return begin(client);
  }

  /** Dequeues a client's request out of turn, and charges for it. Null if none may start. */
  @Nullable QueuedRequest<?> nextOf(Object caller) {
    ClientQueue client = clients.get(caller);
    return client != null && ready.remove(client) ? begin(client) : null;
  }

  private QueuedRequest<?> begin(ClientQueue client) {
    size--;
    QueuedRequest<?> request = client.begin();

    offer(client);
    return request;
  }

  /** Records a finished request; {@code bytes} includes the answer and is 0 if unknown. */
  void ended(QueuedRequest<?> request, long bytes) {
    ClientQueue client = clients.get(request.client);
    if (client != null) {
      client.ended(bytes);
      offer(client);
      retireIfIdle(client);
    }
  }

  /**
   * Moves requests to {@code late} that would have less than {@code leastNanos} left at their turn.
   * The search visits every request under the lock, so it runs only when one may be due.
   *
   * @param gapNanos the time between two turns
   */
  void removeExpired(long nowNanos, long leastNanos, long gapNanos, List<QueuedRequest<?>> late) {
    if (safeUntilNanos - nowNanos >= leastNanos) {
      return;
    }
    long safeNanos = HORIZON_NANOS;
    int before = late.size();
    for (ClientQueue client : List.copyOf(clients.values())) {
      for (Deque<QueuedRequest<?>> lane : client.waiting.both()) {
        int own = lane.size();
        long kept = 0;
        for (int i = 0; i < own; i++) {
          QueuedRequest<?> request = lane.removeFirst();
          long ahead = kept * Math.min(clients.size(), size / own);
          long leftNanos = request.leftNanos(nowNanos);
          if (leftNanos < leastNanos + ahead * gapNanos) {
            late.add(request);
          } else {
            lane.addLast(request);
            kept++;
            safeNanos = Math.min(safeNanos, leftNanos);
          }
        }
      }
      retireIfIdle(client);
    }
    size -= late.size() - before;
    safeUntilNanos = nowNanos + safeNanos;
  }

  /**
   * One client's queued requests of one priority, and its in-flight count. Guarded by the lock of
   * {@link AdmissionControl}.
   */
  private static final class ClientQueue {

    /** This many bytes cost as much as one more request. */
    private static final double BYTES_PER_REQUEST = 16 * 1024;

    /** The assumed size until the client's first answer. */
    private static final double FIRST_BYTES = 2 * BYTES_PER_REQUEST;

    private static final double SMOOTHING = 0.2;

    final Object client;

    /** Breaks ties between clients with equal virtual times. */
    final long number;

    final Lanes waiting = new Lanes();

    /** The service received so far. The client with the lowest value goes next. */
    double virtualTime;

    private int inFlight;
    private double meanBytes = FIRST_BYTES;
    private boolean known;

    ClientQueue(Object client, long number, double virtualTime) {
      this.client = client;
      this.number = number;
      this.virtualTime = virtualTime;
    }

    boolean isIdle() {
      return waiting.isEmpty() && inFlight == 0;
    }

    /**
     * Whether another request may start. One request in flight is always allowed.
     *
     * @param limit the concurrency limit; a large answer counts as several requests
     */
    boolean mayBegin(int limit) {
      return !waiting.isEmpty()
          && (inFlight == 0
              || waiting.getFirst().port == Port.CQL
              || (inFlight + 1) * meanBytes <= limit * BYTES_PER_REQUEST);
    }

    /** Dequeues the next request and charges the client for it. */
    QueuedRequest<?> begin() {
      inFlight++;
      virtualTime += 1 + meanBytes / BYTES_PER_REQUEST;
      return waiting.removeFirst();
    }

    /** Records a finished request; {@code bytes} includes the answer and is 0 if unknown. */
    void ended(long bytes) {
      inFlight--;
      if (bytes > 0) {
        meanBytes += (known ? SMOOTHING : 1) * (bytes - meanBytes);
        known = true;
      }
    }
  }
}
