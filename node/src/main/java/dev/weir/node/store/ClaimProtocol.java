package dev.weir.node.store;

import dev.weir.messages.Call;
import dev.weir.messages.ImportChannels;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Gives channels to an import. Two imports that write into one channel at once would give one id to
 * two messages: an id is a time and a place in a file, and neither import sees the other's messages
 * yet. So at most one running import has a channel.
 *
 * <p>An import claims many channels with few statements, and without transactions. It does this, in
 * this order, each step at a quorum:
 *
 * <pre>
 *   1. writes that it runs
 *   2. reads whether another running import has one of the channels
 *   3. writes which channels it wants
 *   4. reads the same as in step 2 again
 * </pre>
 *
 * <p>Step 2 keeps an import that is refused from disturbing the one that has the channel. Of two
 * imports that want one channel at the same moment, whichever comes to step 4 last has the other's
 * step 3 before it, and is refused. If both are refused, the one with the lower number gives up at
 * once and the other one asks again.
 *
 * <p>An import in another region is noticed once its rows have arrived in this one.
 */
public final class ClaimProtocol {

  /** The rows that the protocol reads and writes, each at a quorum. No method blocks. */
  public interface Table {

    /** The imports that run. */
    CompletionStage<List<UUID>> runningImports(Call call);

    /** Those of these channels that an import has claimed. */
    CompletionStage<List<ChannelId>> claimed(UUID importId, List<ChannelId> channels, Call call);

    /** Writes that an import wants channels. */
    CompletionStage<?> insert(ImportChannels claim, Call call);
  }

  private final Table table;

  public ClaimProtocol(Table table) {
    this.table = table;
  }

  /** Steps 2 to 4. Fails with IMPORT_UNDER_WAY unless the import gets all channels. */
  public CompletionStage<Void> claim(ImportChannels request, Call call) {
    return refuseTaken(request, call)
        .thenCompose(_ -> table.insert(request, call))
        .thenCompose(_ -> refuseTaken(request, call));
  }

  private CompletionStage<Void> refuseTaken(ImportChannels request, Call call) {
    return table
        .runningImports(call)
        .thenCompose(running -> {
          CompletionStage<Void> free = CompletableFuture.completedStage(null);
          for (UUID other : running) {
            if (!other.equals(request.importId())) {
              free =
                  free.thenCompose(_ -> table.claimed(other, request.channels(), call))
                      .thenAccept(
                          taken -> requireNone(taken, request.importId().compareTo(other) > 0));
            }
          }
          return free;
        });
  }

  private static void requireNone(List<ChannelId> taken, boolean otherMayYield) {
    if (!taken.isEmpty()) {
      throw Imports.underWay(taken.getFirst(), otherMayYield);
    }
  }
}
