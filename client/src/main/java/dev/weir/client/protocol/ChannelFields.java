package dev.weir.client.protocol;

import dev.weir.messages.ChannelNames;
import dev.weir.topology.ChannelId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes and decodes lists of channels and of channel names. */
final class ChannelFields {

  private ChannelFields() {}

  static void writeList(FieldSink sink, List<ChannelId> channels) {
    sink.u32(channels.size());
    channels.forEach(channel -> sink.i64(channel.value()));
  }

  static List<ChannelId> readList(FieldSource source, int max) {
    return source.list(max, Long.BYTES, item -> new ChannelId(item.i64()));
  }

  static void writeNames(FieldSink sink, Map<ChannelId, String> names) {
    sink.u32(names.size());
    names.forEach((channel, name) -> {
      sink.i64(channel.value());
      sink.text(name);
    });
  }

  /** If a channel occurs twice, the last entry wins. */
  static Map<ChannelId, String> readNames(FieldSource source) {
    Map<ChannelId, String> names = new HashMap<>();
    source
        .list(
            ChannelNames.MAX_CHANNELS,
            Long.BYTES + Integer.BYTES,
            item -> Map.entry(new ChannelId(item.i64()), item.text()))
        .forEach(entry -> names.put(entry.getKey(), entry.getValue()));
    return names;
  }
}
