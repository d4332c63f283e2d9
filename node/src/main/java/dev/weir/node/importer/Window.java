package dev.weir.node.importer;

import dev.weir.messages.Message;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Consecutive sorted entries that are compared, written and checkpointed together. */
final class Window {

  private final Map<ChannelId, Batch> batches = new LinkedHashMap<>();
  private final List<Rejection> rejections = new ArrayList<>();
  private long lines;
  private long messages;
  private long bytes;

  /** Counts a line, whether valid or not. */
  void count(int length) {
    lines++;
    bytes += length;
  }

  void add(TrackedChannel channel, Pending message) {
    batches
        .computeIfAbsent(channel.id(), _ -> new Batch(channel, new ArrayList<>()))
        .messages()
        .add(message);
    messages++;
  }

  /** Replaces a message by a later edit of it, if the message is in this window. */
  void update(ChannelId channel, Message edited) {
    Batch batch = batches.get(channel);
    if (batch == null) {
      return;
    }
    for (int i = batch.messages().size() - 1; i >= 0; i--) {
      Pending first = batch.messages().get(i);
      if (first.id() == edited.id().value()) {
        if (StoredMessages.isLaterEdit(edited, first.message())) {
          batch
              .messages()
              .set(i, new Pending(first.location(), edited, first.isIdKept(), first.alias()));
        }
        return;
      }
    }
  }

  void reject(Location location, String reason) {
    rejections.add(new Rejection(location, reason));
  }

  /** Entries read, including duplicates and rejected ones. */
  long lines() {
    return lines;
  }

  /** Bytes of those lines. */
  long bytes() {
    return bytes;
  }

  /** Accepted messages. */
  long messages() {
    return messages;
  }

  Collection<Batch> batches() {
    return batches.values();
  }

  List<Rejection> rejections() {
    return rejections;
  }
}
