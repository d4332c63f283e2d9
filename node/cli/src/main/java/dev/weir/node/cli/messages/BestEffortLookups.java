package dev.weir.node.cli.messages;

import dev.weir.messages.Answer;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.messages.Get;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Page;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.node.chat.importer.Await;
import dev.weir.node.chat.importer.NumberOrName;
import dev.weir.node.cli.command.CliClient;
import dev.weir.node.cli.command.Output;
import dev.weir.node.foundation.text.ShellQuoting;
import dev.weir.node.foundation.text.SpellingSuggestions;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/** Requests that only improve a command's output. Their failure never fails the command. */
record BestEffortLookups(CliClient connection) {

  private static final int CONCURRENT_READS = 32;

  /** The answer; empty if the request fails or the answer may lack another region's writes. */
  <A extends Answer> Optional<A> tryExecute(Request<A> request) {
    try {
      Served<A> served = Await.await(connection.messages().handle(request, connection.call()));
      return served.receipt().degraded().isPresent()
          ? Optional.empty()
          : Optional.of(served.answer());
    } catch (WeirException _) {
      return Optional.empty();
    }
  }

  /** Stores the name by which a channel was given. */
  void rememberName(NumberOrName channel) {
    if (channel.isName() && ChannelNames.isValid(channel.text())) {
      var _ = tryExecute(new NameChannels(Map.of(new ChannelId(channel.id()), channel.text())));
    }
  }

  /** The stored names of at most {@value ChannelNames#MAX_CHANNELS} channels. */
  Map<ChannelId, String> names(List<ChannelId> channels) {
    return channels.isEmpty()
        ? Map.of()
        : tryExecute(new GetChannelNames(channels)).map(ChannelNames::names).orElse(Map.of());
  }

  /** Whether a node confirms that a part of a channel has no message. */
  boolean isEmpty(ChannelId channel, Slice slice) {
    return tryExecute(new History(channel, slice, 1))
        .filter(page -> page.messages().isEmpty() && !page.partial())
        .isPresent();
  }

  /**
   * Leaves out the channels that a node confirms to be empty. The store's list keeps each channel
   * that has ever held a message.
   */
  List<ChannelId> withoutEmptied(List<ChannelId> channels) {
    return channels.stream()
        .gather(Gatherers.mapConcurrent(CONCURRENT_READS, id -> Map.entry(id, isEmptied(id))))
        .filter(each -> !each.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean isEmptied(ChannelId channel) {
    Optional<? extends Slice> rest = Optional.of(Slice.newest());
    while (rest.isPresent()) {
      Optional<Page> page = tryExecute(new History(channel, rest.get(), 1));
      if (page.isEmpty() || !page.get().messages().isEmpty()) {
        return false;
      }
      rest = page.filter(Page::partial).flatMap(Page::older);
    }
    return true;
  }

  /** Whether a node confirms that a message does not exist. */
  boolean isMissing(ChannelId channel, MessageId id) {
    return tryExecute(new Get(channel, id)).filter(found -> found.message().isEmpty()).isPresent();
  }

  /**
   * Returns the note for a missing message. JSON output skips the search for a similar channel
   * name.
   */
  String noSuchMessage(NumberOrName channel, MessageId id, Output output) {
    boolean mayBeMisspelt =
        !output.isJson()
            && channel.isName()
            && isEmpty(new ChannelId(channel.id()), Slice.newest());
    return "weir: channel %s has no message %s%s"
        .formatted(channel, id, mayBeMisspelt ? suggestion(channel) : "");
  }

  /** Returns a note if the channel is empty: how the argument was parsed, and a similar name. */
  Optional<String> explainIfEmpty(NumberOrName channel) {
    if (!isEmpty(new ChannelId(channel.id()), Slice.newest())) {
      return Optional.empty();
    }
    return Optional.of(
        channel.isName()
            ? "no messages in the channel named '%s' (number %d)%s"
                .formatted(channel, channel.id(), suggestion(channel))
            : "no messages in channel %s; weir channels lists those with messages"
                .formatted(channel));
  }

  /** Searches the first page of channels only, to bound the cost of a typing mistake. */
  private String suggestion(NumberOrName channel) {
    Map<String, ChannelId> byName = new TreeMap<>();
    names(
            tryExecute(new Channels(Optional.empty(), Channels.MAX_LIMIT))
                .map(ChannelPage::channels)
                .orElse(List.of()))
        .forEach((id, name) -> {
          if (id.value() != channel.id()) {
            byName.put(name, id);
          }
        });
    return SpellingSuggestions.suggestion(channel.text(), byName.keySet())
        .map(name ->
            ChannelId.ofName(name).equals(byName.get(name))
                ? ShellQuoting.quoted(name)
                : "%s (%s)".formatted(byName.get(name), name))
        .map("; did you mean %s?"::formatted)
        .orElse("");
  }
}
