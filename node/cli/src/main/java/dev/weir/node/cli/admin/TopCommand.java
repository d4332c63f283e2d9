package dev.weir.node.cli.admin;

import dev.weir.messages.WeirException;
import dev.weir.node.cli.admin.RegionAdminClient.Reply;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import dev.weir.node.cli.command.WatchOption;
import dev.weir.node.cli.messages.ChannelNameCache;
import dev.weir.node.proxy.statements.Statement;
import dev.weir.node.server.admin.AdminServer;
import dev.weir.node.server.admin.HotChannel;
import dev.weir.node.server.admin.MemberView;
import dev.weir.node.server.admin.ThrottledView;
import dev.weir.node.server.operations.advice.MaxAgeRule;
import dev.weir.node.server.operations.telemetry.HotKey;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the most-read channels, and the CQL partitions with the most reads and writes. */
@Command(
    name = "top",
    header = "Shows the busiest channels and CQL partitions.",
    description = {
      "Sums the client reads and database reads of the last second over all members. NODES is above"
          + " 1 while a hot channel is spread. Showing names needs the read role and access to the"
          + " client ports. The partitions are the console's, of all regions, by their reads and"
          + " writes. THROTTLED lists the channels and CQL partitions that congested their database"
          + " shard in the last minute.",
    },
    exitCodeList = {
      " 0:done",
      " 1:failed, or a member did not report its reads",
      " 2:invalid command line",
      "69:no node answered",
    },
    footer = {"  weir top", "  weir top --watch --limit 10", "  weir top -o json"})
public final class TopCommand implements CliCommand {

  private static final Comparator<HotChannel> HOTTEST_FIRST =
      Comparator.comparingLong(HotChannel::readsPerSecond)
          .thenComparingLong(HotChannel::databaseReadsPerSecond)
          .reversed()
          .thenComparing(HotChannel::channel);

  private static final Duration NAMES_TIMEOUT = Duration.ofSeconds(1);

  private record Hottest(List<HotChannel> channels, List<HotKey> partitions) {}

  @Mixin private AdminOptions adminOptions = new AdminOptions();

  @Mixin private WatchOption watchOption = new WatchOption();

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "Number of rows in each table (default: 20).")
  private int limit = 20;

  @Override
  public int run(CommandContext context) throws InterruptedException {
    if (limit < 1 || limit > AdminServer.MAX_TOP) {
      throw WeirException.invalid(
          "--limit %d is out of range: use 1 to %d".formatted(limit, AdminServer.MAX_TOP));
    }
    ChannelNameCache cache = new ChannelNameCache();
    try (RegionAdminClient region = adminOptions.open(context)) {
      return watchOption.run(
          context,
          () -> {
            List<MemberView> present =
                region.status().members().stream().filter(MemberView::present).toList();
            // Fetch full lists: a channel that ranks low on each node may rank high in the sum.
            Map<String, Reply<List<HotChannel>>> tops = region.tops(present, AdminServer.MAX_TOP);
            List<HotChannel> hottest =
                merged(tops).values().stream().sorted(HOTTEST_FIRST).limit(limit).toList();
            List<ThrottledView> held =
                ThrottledView.merge(region.held(present, tops)).stream().limit(limit).toList();
            Map<ChannelId, String> names =
                cache.of(
                    Stream.concat(
                            hottest.stream().map(TopCommand::id),
                            held.stream().flatMap(each -> each.channel().stream()))
                        .distinct()
                        .toList(),
                    () -> adminOptions.connect(context, present, NAMES_TIMEOUT));
            List<MaxAgeRule> rules =
                held.stream().anyMatch(ThrottledView::cql)
                    ? RuleList.of(region.rules(RegionAdminClient.answering(present, tops)))
                        .maxAgeRules()
                    : List.of();
            var hot = new Hottest(hottest, region.hotPartitions().stream().limit(limit).toList());
            return output -> show(output, tops, hot, held, names, rules);
          });
    }
  }

  private static ChannelId id(HotChannel channel) {
    return new ChannelId(Long.parseLong(channel.channel()));
  }

  private static int show(
      Output output,
      Map<String, Reply<List<HotChannel>>> tops,
      Hottest hottest,
      List<ThrottledView> held,
      Map<ChannelId, String> names,
      List<MaxAgeRule> rules) {
    Map<String, String> missing = new TreeMap<>();
    tops.forEach((node, reply) -> {
      if (reply.answer().isEmpty()) {
        missing.put(node, reply.problem());
      }
    });
    if (output.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("channels", hottest.channels().stream().map(each -> json(each, names)).toList());
      json.put("partitions", hottest.partitions().stream().map(TopCommand::json).toList());
      json.put("held", held.stream().map(ThrottledTable::json).toList());
      json.put("missing", missing.keySet());
      output.json(json);
    } else {
      print(output, hottest, names);
      if (!held.isEmpty()) {
        output.line("");
        ThrottledTable.print(output, held, names, rules);
      }
    }
    missing.forEach(
        (node, problem) -> output.note("the reads of %s are missing: %s".formatted(node, problem)));
    return missing.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
  }

  /** A proxy has no channels, so their table is left out if it would be empty beside the other. */
  private static void print(Output output, Hottest hottest, Map<ChannelId, String> names) {
    if (!hottest.channels().isEmpty() || hottest.partitions().isEmpty()) {
      TextTable table =
          TextTable.of(
              "CHANNEL", "READS/S", "DATABASE READS/S", "NODES", names.isEmpty() ? "" : "NAME");
      for (HotChannel each : hottest.channels()) {
        table.row(
            each.channel(),
            each.readsPerSecond(),
            each.databaseReadsPerSecond(),
            each.nodes(),
            names.getOrDefault(id(each), ""));
      }
      table.print(output);
    }
    if (hottest.partitions().isEmpty()) {
      return;
    }
    if (!hottest.channels().isEmpty()) {
      output.line("");
    }
    TextTable table =
        TextTable.of("TABLE", "PARTITION", "READS/S", "DATABASE READS/S", "WRITES/S", "NODES");
    for (HotKey each : hottest.partitions()) {
      table.row(
          Statement.quoted(each.table()),
          CqlReportPrinter.cut(each.key()),
          each.reads(),
          each.queries(),
          each.writes().map(String::valueOf).orElse("-"),
          each.nodes());
    }
    table.print(output);
  }

  private static Map<String, HotChannel> merged(Map<String, Reply<List<HotChannel>>> tops) {
    Map<String, HotChannel> merged = new TreeMap<>();
    for (Reply<List<HotChannel>> reply : tops.values()) {
      reply
          .answer()
          .ifPresent(
              top -> top.forEach(each -> merged.merge(each.channel(), each, TopCommand::sum)));
    }
    return merged;
  }

  private static HotChannel sum(HotChannel one, HotChannel other) {
    return new HotChannel(
        one.channel(),
        one.readsPerSecond() + other.readsPerSecond(),
        one.databaseReadsPerSecond() + other.databaseReadsPerSecond(),
        Math.max(one.nodes(), other.nodes()));
  }

  private static Map<String, Object> json(HotKey partition) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("table", partition.table());
    json.put("key", partition.key());
    json.put("reads_per_second", partition.reads());
    json.put("database_reads_per_second", partition.queries());
    partition.writes().ifPresent(writes -> json.put("writes_per_second", writes));
    json.put("nodes", partition.nodes());
    return json;
  }

  private static Map<String, Object> json(HotChannel channel, Map<ChannelId, String> names) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("channel", channel.channel());
    Optional.ofNullable(names.get(id(channel))).ifPresent(name -> json.put("name", name));
    json.put("reads_per_second", channel.readsPerSecond());
    json.put("database_reads_per_second", channel.databaseReadsPerSecond());
    json.put("nodes", channel.nodes());
    return json;
  }
}
