package dev.weir.node.region.failover.decision;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** One replica that answers at once. */
public final class InMemoryClaimTable implements ClaimTable {

  private final Map<Long, Claim> rows = new TreeMap<>();
  private final Map<Long, Long> repaired = new TreeMap<>();

  public boolean reachable = true;
  public int calls;

  @Override
  public CompletionStage<Claims> read() {
    return call(() ->
        new Claims(
            rows.values().stream()
                .map(row -> row.withRepaired(repaired.getOrDefault(row.holder(), 0L)))
                .toList()));
  }

  @Override
  public CompletionStage<Claims> read(Set<Long> holders) {
    return read()
        .thenApply(read ->
            new Claims(read.all().stream().filter(row -> holders.contains(row.holder())).toList()));
  }

  @Override
  public CompletionStage<?> write(Claim claim) {
    return call(
        () -> rows.merge(claim.holder(), claim, (a, b) -> a.version() > b.version() ? a : b));
  }

  @Override
  public CompletionStage<?> markRepaired(List<Claim> claims) {
    return call(
        () -> claims.stream().map(each -> repaired.put(each.holder(), each.outage())).toList());
  }

  @Override
  public CompletionStage<?> delete(long holder) {
    return call(() -> rows.remove(holder));
  }

  private <T> CompletionStage<T> call(Supplier<T> statement) {
    calls++;
    return reachable
        ? CompletableFuture.completedFuture(statement.get())
        : CompletableFuture.failedFuture(new IOException("no endpoint"));
  }
}
