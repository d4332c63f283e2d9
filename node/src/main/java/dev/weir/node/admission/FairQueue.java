package dev.weir.node.admission;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A start-time fair queue for requests of one priority. The client that has received the least
 * service, in requests and bytes, goes next. Each client's requests keep their order. A heavy
 * client therefore delays only itself.
 *
 * <p>Guarded by the lock of {@link AdmissionControl}.
 */
final class FairQueue {

  /** Idle clients whose mean answer size is remembered. */
  private static final int MAX_IDLE = 1_024;

  /** Limit on queued message bytes. Small requests are exempt. */
  private static final long MAX_BYTES = 32 << 20;

  private static final long SMALL_BYTES = 16 << 10;

  /** Clients with a request queued or in flight. */
  private final Map<Object, ClientQueue> clients = new LinkedHashMap<>();

  /** Recently active clients, oldest first. */
  private final Map<Object, ClientQueue> idle =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, ClientQueue> eldest) {
          return size() > MAX_IDLE;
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
  private long bytes;

  FairQueue(ConcurrencyLimit limit) {
    this.limit = limit;
  }

  int size() {
    return size;
  }

  /** Whether a request may start. */
  boolean isReady() {
    return !ready.isEmpty();
  }

  /** Adds a request and returns an upper bound on the number of requests ahead of it. */
  int add(QueuedRequest<?> request) {
    ClientQueue client = clients.computeIfAbsent(request.client, this::activate);
    if (client.waiting.isEmpty()) {
      client.virtualTime = Math.max(client.virtualTime, virtualTime);
    }
    client.waiting.addLast(request);
    size++;
    bytes += request.bytes;
    offer(client);
    return Math.min(size - 1, client.waiting.size() * Math.max(1, ready.size()) - 1);
  }

  boolean hasMemoryFor(QueuedRequest<?> added) {
    return added.bytes <= SMALL_BYTES || bytes <= MAX_BYTES;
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
    if (client != null && client.waiting.removeLastOccurrence(request)) {
      size--;
      bytes -= request.bytes;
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
    }
  }

  /** Dequeues the next request. Requires {@link #isReady}. */
  QueuedRequest<?> next() {
    ClientQueue client = ready.removeFirst();
    virtualTime = client.virtualTime;
    size--;
    QueuedRequest<?> request = client.begin();
    bytes -= request.bytes;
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

  /** Moves requests with less than {@code leastNanos} left to {@code late}. */
  void removeExpired(long nowNanos, long leastNanos, List<QueuedRequest<?>> late) {
    int before = late.size();
    for (ClientQueue client : List.copyOf(clients.values())) {
      client.waiting.removeIf(
          request -> request.leftNanos(nowNanos) < leastNanos && late.add(request));
      retireIfIdle(client);
    }
    size -= late.size() - before;
    late.subList(before, late.size()).forEach(request -> bytes -= request.bytes);
  }
}
