package dev.weir.messages;

import dev.weir.topology.ChannelId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Display names of channels, for tools. Requests always address a channel by its id.
 *
 * @param names at most {@value #MAX_CHANNELS}, ordered by channel id
 */
public record ChannelNames(Map<ChannelId, String> names) implements Answer {

  /** The maximum number of channels per request or answer. */
  public static final int MAX_CHANNELS = 1_000;

  /** The longest name, in bytes of UTF-8. */
  public static final int MAX_BYTES = 256;

  public ChannelNames {
    names = checked(names);
  }

  /** Whether a text is well-formed Unicode of 1 to {@value #MAX_BYTES} bytes. */
  public static boolean isValid(String name) {
    return !name.isEmpty()
        && Body.utf8Length(name) <= MAX_BYTES
        && name.codePoints().noneMatch(each -> Character.getType(each) == Character.SURROGATE);
  }

  /** A sorted copy, so that equal maps give equal frames. */
  static Map<ChannelId, String> checked(Map<ChannelId, String> names) {
    if (!names.isEmpty()) {
      requireCount(names.size());
    }
    names.forEach((channel, name) -> {
      if (!isValid(name)) {
        throw WeirException.invalid(
            "name of channel %s, %d bytes: give 1 to %d bytes of well-formed Unicode"
                .formatted(channel, Body.utf8Length(name), MAX_BYTES));
      }
    });
    return Collections.unmodifiableMap(new TreeMap<>(names));
  }

  static void requireCount(int channels) {
    if (channels < 1 || channels > MAX_CHANNELS) {
      throw WeirException.invalid(
          "%d channels: give 1 to %d at once".formatted(channels, MAX_CHANNELS));
    }
  }
}
