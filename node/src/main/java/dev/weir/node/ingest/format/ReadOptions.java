package dev.weir.node.ingest.format;

import dev.weir.node.ingest.NumberOrName;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a source does not say about itself.
 *
 * @param format overrides detection
 * @param columns for a field of Weir, the source's column: its name, or its number from 1
 * @param channel takes all messages
 * @param zone of times without one; otherwise UTC
 * @param dateOrder of dates such as 01/02/2024
 * @param charset of files without a byte order mark
 * @param omitted keys that stay out of the payload's {@code extra}
 */
public record ReadOptions(
    Optional<Format> format,
    Map<String, String> columns,
    Optional<NumberOrName> channel,
    Optional<ZoneId> zone,
    Optional<DateOrder> dateOrder,
    Charset charset,
    Set<String> omitted) {

  /** Day first, or month first. */
  public enum DateOrder {
    DMY,
    MDY
  }

  /** Everything is detected. */
  public static final ReadOptions DEFAULT =
      new ReadOptions(
          Optional.empty(),
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          StandardCharsets.UTF_8,
          Set.of());
}
