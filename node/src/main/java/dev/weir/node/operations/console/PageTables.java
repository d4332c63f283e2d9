package dev.weir.node.operations.console;

import dev.weir.node.foundation.requests.SlowRequest;
import dev.weir.node.operations.advice.Advice;
import dev.weir.node.operations.telemetry.DeploymentSnapshot;
import dev.weir.node.operations.telemetry.HotKey;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the newest snapshot into the tables that the page's blocks read. One thread only. */
final class PageTables {

  /** The table of channel names, which only readers of all channels get. */
  static final String NAMES = "names";

  private final Console.Sources sources;
  private @Nullable DeploymentSnapshot snapshot;
  private List<Advice> advice = List.of();
  private Tables tables = Tables.EMPTY;

  /** The only row of its table. */
  record Page(Banner banner, String node, String region, String contact, long atMillis) {}

  /** A slow request whose channel is text, because JavaScript's numbers have 53 bits. */
  record Slow(
      long atMillis,
      String node,
      String operation,
      Optional<String> channel,
      Optional<String> statement,
      String caller,
      long micros,
      String outcome,
      String error,
      String traceId,
      String explanation) {}

  PageTables(Console.Sources sources) {
    this.sources = sources;
  }

  /** Returns the same object until the snapshot or the advice changes. */
  @SuppressWarnings("ReferenceEquality") // Comparing two snapshots' contents would save nothing.
  Tables newest() {
    DeploymentSnapshot newSnapshot = sources.snapshot().get();
    List<Advice> newAdvice = sources.advice().get();
    if (newSnapshot != snapshot || !newAdvice.equals(advice)) {
      tables = of(newSnapshot, newAdvice);
      snapshot = newSnapshot;
      advice = newAdvice;
    }
    return tables;
  }

  private Tables of(DeploymentSnapshot all, List<Advice> findings) {
    Page page =
        new Page(
            sources.banner(),
            all.node(),
            all.region(),
            sources.contact().toString(),
            all.atMillis());
    List<Slow> slow = all.slow().stream().map(PageTables::slow).toList();
    return Tables.EMPTY
        .withOrdered("page", List.of(page))
        .withOrdered("advice", findings)
        .withOrdered("regions", all.regions())
        .withOrdered("hot", all.hot())
        .withOrdered("held", all.held())
        .with("history", all.history(), point -> Long.toString(point.atMillis()))
        .with("nodes", all.nodes(), node -> node.region() + "/" + node.node())
        .with("slow", slow, row -> row.atMillis() + "/" + row.hashCode())
        .with("events", all.events(), event -> event.atMillis() + "/" + event.hashCode())
        .with(NAMES, sources.names().of(channels(all)), HotChannelNames.Name::channel);
  }

  private static List<ChannelId> channels(DeploymentSnapshot all) {
    return Stream.of(
            all.held().stream().flatMap(held -> held.channel().stream()),
            all.hot().stream()
                .filter(hot -> hot.kind() == HotKey.Kind.CHANNEL)
                .map(hot -> new ChannelId(Long.parseLong(hot.key()))),
            all.slow().stream().flatMap(slow -> slow.request().channel().stream()))
        .flatMap(channels -> channels)
        .toList();
  }

  private static Slow slow(DeploymentSnapshot.Slow slow) {
    SlowRequest request = slow.request();
    return new Slow(
        request.atMillis(),
        slow.node(),
        request.operation(),
        request.channel().map(ChannelId::toString),
        request.statement(),
        request.caller(),
        request.micros(),
        request.outcome(),
        request.error(),
        request.traceId(),
        request.explanation());
  }
}
