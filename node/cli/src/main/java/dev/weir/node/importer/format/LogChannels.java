package dev.weir.node.importer.format;

import static dev.weir.node.importer.format.InvalidRecordException.quote;

import dev.weir.node.importer.ImportWarnings;
import dev.weir.node.importer.Question;
import dev.weir.node.importer.SourceLocation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the channels that would be a guess, across all IRC logs of one source. */
final class LogChannels {

  /** A channel, or a private conversation as WeeChat names it: {@code irc.libera.jo}. */
  private static final Pattern CERTAIN = Pattern.compile("[#&].*|irc\\..+\\..+");

  /** Where a channel's first message is. */
  private record Origin(SourceLocation location, String network) {}

  private final Map<String, Origin> origins = new LinkedHashMap<>();

  /** The channels that are named after one of their authors, as a private conversation is. */
  private final Set<String> conversations = new HashSet<>();

  private final ImportWarnings warnings;

  LogChannels(ImportWarnings warnings) {
    this.warnings = warnings;
  }

  /** Records a message from a log of {@code network}; see {@link LogName#network}. */
  void add(SourceLocation location, MessageDraft message, String network) {
    Origin first = origins.computeIfAbsent(message.channel, _ -> new Origin(location, network));
    if (!first.network.equals(network)) {
      warnings.ask(
          Question.NETWORK,
          location,
          "channel %s is also in %s, which may be of another network"
              .formatted(quote(message.channel), first.location.file()));
    }
    if (message.author.equalsIgnoreCase(message.channel)) {
      conversations.add(message.channel);
    }
  }

  /** Asks for the channels that are only a file's or folder's name, such as {@code logs}. */
  void finish() {
    origins.forEach((channel, first) -> {
      if (!CERTAIN.matcher(channel).matches() && !conversations.contains(channel)) {
        warnings.ask(
            Question.CHANNEL,
            first.location,
            "the log names no channel, and its path only suggests " + quote(channel));
      }
    });
  }
}
