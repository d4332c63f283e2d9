package dev.weir.node.cli.admin;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.CommandGroup;
import dev.weir.node.cli.command.WatchOption;
import dev.weir.node.server.operations.rules.RuleOptions;
import dev.weir.node.server.operations.rules.RulesView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weir cql rule}: changes and lists a region's statement rules. */
@Command(
    name = "rule",
    header = "Blocks, limits, coalesces or reuses statements, without a restart.",
    description =
        "A rule holds on all nodes of one region, and survives their restart. Proxies keep it"
            + " while one of them runs. Changes need the role admin.",
    subcommands = {RuleCommands.Add.class, RuleCommands.Ls.class, RuleCommands.Rm.class},
    footer = {"  weir cql rule add --table shop.items --limit 20 --for 10m", "  weir cql rule ls"})
final class RuleCommands extends CommandGroup {

  /** Adds a rule at one node, and waits for the others. */
  @Command(
      name = "add",
      header = "Adds a rule, or replaces the one with the same target and action.",
      description =
          "A statement must fit each of --table, --statement, --partition, --caller and --login"
              + " that you give. Choose one of --block, --limit, --share, --protect, --priority,"
              + " --max-age and --caller-timeout. The command also works while the database is"
              + " down.",
      exitCodeList = {
        " 0:the rule is in force on all members",
        " 1:failed, a member has not confirmed the rule, or the rule cannot match",
        " 2:invalid command line or rule",
        "69:no node answered",
      },
      footer = {
        "  weir cql rule add --statement 5f1c09ab37de --block --for 10m --reason 'full scan'",
        "  weir cql rule add --caller reports --limit 4",
        "  weir cql rule add --caller backfill --priority low",
        "  weir cql rule add --protect off --for 1h",
        "  weir cql rule add --table shop.items --partition 42 --max-age 100ms"
      })
  static final class Add implements CliCommand {

    @Option(
        names = "--table",
        paramLabel = "KEYSPACE.TABLE",
        description = "Statements on this table.")
    private @Nullable String table;

    @Option(
        names = "--statement",
        paramLabel = "ID",
        description = "The statement with this id in weir cql statements.")
    private @Nullable String statement;

    @Option(
        names = "--partition",
        paramLabel = "KEY",
        description =
            "Statements on this partition of --table, such as 42, lobby, \"('shop', 42)\" or a"
                + " key digest.")
    private @Nullable String partition;

    @Option(
        names = "--caller",
        paramLabel = "NAME",
        description = "Statements from this IP address, subnet (10.0.0.0/24) or application.")
    private @Nullable String caller;

    @Option(
        names = "--login",
        paramLabel = "NAME",
        description = "Statements of drivers that the database has logged in as this user.")
    private @Nullable String login;

    @Option(
        names = "--block",
        description = "Refuse them, with an error that names the rule and its reason.")
    private boolean block;

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Let the region run at most N of them at once, but at least one a node.")
    private @Nullable String limit;

    @Option(
        names = "--share",
        paramLabel = "MODE",
        description = "Override cql.share for them: on, measure or off.")
    private @Nullable String share;

    @Option(
        names = "--protect",
        paramLabel = "MODE",
        description =
            "Stop throttling them: off or measure. Without a target, it covers all statements.")
    private @Nullable String protect;

    @Option(
        names = "--priority",
        paramLabel = "low",
        description = "Make them yield to all other statements, also if they do not surge.")
    private @Nullable String priority;

    @Option(
        names = "--max-age",
        paramLabel = "DURATION",
        description = "Reuse the answer of a query that started at most this long ago; up to 5s.")
    private @Nullable String maxAge;

    @Option(
        names = "--caller-timeout",
        paramLabel = "DURATION",
        description =
            "How long the callers wait for an answer, if not their driver's default. It bounds"
                + " a statement's wait in Weir, up to cql.request-timeout.")
    private @Nullable String callerTimeout;

    @Option(
        names = "--for",
        paramLabel = "DURATION",
        description = "End the rule after this time, 1s to 30d (default: never).")
    private @Nullable String lasts;

    @Option(names = "--dry-run", description = "Only count the statements that match.")
    private boolean dryRun;

    @Option(
        names = "--reason",
        paramLabel = "TEXT",
        description = "Why the rule exists. Refused callers read it.")
    private @Nullable String reason;

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Override
    public int run(CommandContext context) throws InterruptedException {
      Map<String, String> fields = new LinkedHashMap<>();
      put(fields, "table", table);
      put(fields, "statement", statement);
      put(fields, "partition", partition);
      put(fields, "caller", caller);
      put(fields, "login", login);
      put(fields, "block", block);
      put(fields, "limit", limit);
      put(fields, "share", share);
      put(fields, "protect", protect);
      put(fields, "priority", priority);
      put(fields, "max-age", maxAge);
      put(fields, "caller-timeout", callerTimeout);
      put(fields, "dry-run", dryRun);
      put(fields, "reason", reason);
      // A mistake shows without a node.
      var _ = RuleOptions.parse(fields, Optional.empty());
      put(fields, "for", lasts);
      put(fields, "by", context.user());
      try (RegionAdminClient region = adminOptions.open(context)) {
        return RuleChange.await(region, region.addRule(fields), true).show(context.output());
      }
    }

    private static void put(Map<String, String> fields, String name, @Nullable Object value) {
      if (value != null) {
        fields.put(name, value.toString());
      }
    }
  }

  /** Sums the rules of all members. */
  @Command(
      name = "ls",
      header = "Lists the region's rules.",
      description =
          "MATCHED and REFUSED are sums over the members. Each counts from when it got the rule.",
      exitCodeList = {
        " 0:done",
        " 1:failed, or the rules of a member are missing",
        " 2:invalid command line",
        "69:no node answered",
      },
      footer = {"  weir cql rule ls", "  weir cql rule ls --watch"})
  static final class Ls implements CliCommand {

    @Mixin private AdminOptions adminOptions = new AdminOptions();
    @Mixin private WatchOption watchOption = new WatchOption();

    @Override
    public int run(CommandContext context) throws InterruptedException {
      try (RegionAdminClient region = adminOptions.open(context)) {
        return watchOption.run(context, () -> RuleList.of(region.rules(region.present())));
      }
    }
  }

  /** Removes a rule at one node, and waits for the others. */
  @Command(
      name = "rm",
      header = "Removes a rule.",
      description =
          "A rule of cql.rules ends only with a change of the configuration and a restart.",
      exitCodeList = {
        " 0:the rule is gone from all members",
        " 1:failed, or a member has not confirmed the removal",
        " 2:invalid command line, or no added rule has this id",
        "69:no node answered",
      },
      footer = "  weir cql rule rm r8d02c4e17a6b")
  static final class Rm implements CliCommand {

    @Parameters(paramLabel = "ID", description = "The rule's id in weir cql rule ls.")
    private String id = "";

    @Mixin private AdminOptions adminOptions = new AdminOptions();

    @Override
    public int run(CommandContext context) throws InterruptedException {
      try (RegionAdminClient region = adminOptions.open(context)) {
        return RuleChange.await(region, remove(region, context.user()), false)
            .show(context.output());
      }
    }

    /**
     * Removes the rule. If the contacted node rejects the id, the error names the members that
     * configure the rule, because a node knows only its own configuration.
     */
    private RulesView remove(RegionAdminClient region, String by) {
      try {
        return region.changeRules("/cql/rules/remove", Map.of("id", id, "by", by));
      } catch (WeirException e) {
        List<String> nodes =
            e.code() == ErrorCode.INVALID_ARGUMENT
                ? RuleList.of(region.rules(region.present())).configuring(id)
                : List.of();
        throw nodes.isEmpty()
            ? e
            : WeirException.invalid(
                    "rule %s is set in the configuration of %s"
                        .formatted(id, String.join(", ", nodes)))
                .withAdvice("Remove it from cql.rules there, and restart each of those nodes.");
      }
    }
  }
}
