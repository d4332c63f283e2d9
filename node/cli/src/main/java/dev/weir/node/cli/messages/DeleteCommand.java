package dev.weir.node.cli.messages;

import dev.weir.messages.BulkProgress;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import dev.weir.node.chat.importer.NumberOrName;
import dev.weir.node.cli.command.CliClient;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.NodeOptions;
import dev.weir.node.cli.command.Output;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes messages. */
@Command(
    name = "delete",
    header = "Deletes one message, or all messages before a time.",
    description = {
      "Deletion is permanent: no edit or import restores a message. On a terminal, --before asks"
          + " for confirmation. With an ID, exits with 1 if the message does not exist.",
      "",
      "T is " + TimeOrId.FORMS + ".",
    },
    footer = {
      "  weir delete 42 1234567890123456789",
      "  weir delete '#ubuntu' --before 2010-01-01 --yes",
    })
public final class DeleteCommand implements CliCommand {

  /** How far a bound may be ahead of this machine's clock. */
  private static final long NEAR_MICROS = 1_000_000;

  @Mixin private NodeOptions nodes = new NodeOptions();

  @Parameters(index = "0", paramLabel = "CHANNEL", description = "Channel number or name.")
  private NumberOrName channel = NumberOrName.of(0);

  @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "Message id.")
  private @Nullable MessageId message;

  @Option(names = "--before", paramLabel = "T", description = "Delete all messages before T.")
  private @Nullable TimeOrId before;

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation.")
  private boolean yes;

  @Override
  public int run(CommandContext context) throws IOException {
    if (message != null && before == null) {
      return deleteOne(context, message);
    }
    if (message == null && before != null) {
      return deleteMany(context, before);
    }
    throw WeirException.invalid("give either a message ID or --before T");
  }

  private int deleteOne(CommandContext context, MessageId id) {
    try (CliClient client = nodes.connect(context)) {
      BestEffortLookups lookups = new BestEffortLookups(client);
      boolean isMissing = lookups.isMissing(channelId(), id);
      // Delete even a missing message: it may still be replicating from a remote region.
      var _ = client.execute(new Delete(channelId(), id, timeAfter(id, client)));
      printResult(
          context.output(),
          "id",
          id,
          !isMissing,
          isMissing ? lookups.noSuchMessage(channel, id, context.output()) : "deleted " + id);
      return isMissing ? ExitStatus.FAILED : ExitStatus.OK;
    }
  }

  /**
   * The deletion's write timestamp: now, or just after the message if its writer's clock was ahead.
   */
  private static long timeAfter(MessageId id, CliClient client) {
    return Math.max(client.nextMicros(), id.unixMicros() + 1);
  }

  /**
   * The deletion's write timestamp: now, or just after a bound that is a little ahead. Nodes refuse
   * a bound further ahead, because it would delete messages that are still to be written.
   */
  private static long justAfter(MessageId bound, long nowMicros) {
    boolean isNear = bound.unixMicros() - nowMicros < NEAR_MICROS;
    return isNear ? Math.max(nowMicros, bound.unixMicros() + 1) : nowMicros;
  }

  private int deleteMany(CommandContext context, TimeOrId bound) throws IOException {
    bound.ambiguityWarning().ifPresent(context.output()::note);
    String what = "all messages of %s before %s".formatted(channel.text(), bound.describe());
    if (!yes && context.isInteractive() && !context.confirm("Delete " + what + " permanently?")) {
      context.output().note("nothing was deleted");
      return ExitStatus.FAILED;
    }
    try (CliClient client = nodes.connect(context)) {
      BestEffortLookups lookups = new BestEffortLookups(client);
      boolean isEmpty = lookups.isEmpty(channelId(), bound.before());
      DeleteBulk next =
          new DeleteBulk(
              channelId(),
              new DeleteBulk.Before(bound.id()),
              justAfter(bound.id(), client.nextMicros()));
      BulkProgress progress = client.execute(next);
      while (progress.rest().isPresent()) {
        progress = client.execute(progress.rest().get());
      }
      String text =
          isEmpty
              ? "nothing to delete: "
                  + lookups.explainIfEmpty(channel).orElse("no messages before " + bound.describe())
              : "deleted " + what;
      printResult(context.output(), "before", bound.id(), !isEmpty, text);
    }
    return ExitStatus.OK;
  }

  private void printResult(Output output, String key, MessageId id, boolean deleted, String text) {
    if (output.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("channel", channelId().toString());
      json.put(key, id.toString());
      json.put("deleted", deleted);
      output.json(json);
    }
    if (deleted) {
      output.line(text);
    } else {
      output.note(text);
    }
  }

  private ChannelId channelId() {
    return new ChannelId(channel.id());
  }
}
