package dev.weir.node.cli;

import dev.weir.messages.WeirException;
import dev.weir.node.importer.NumberOrName;
import dev.weir.node.importer.format.Format;
import dev.weir.node.importer.format.ReadOptions;
import java.nio.charset.Charset;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mixin with the options for parsing the source of {@code weir import}. */
final class ImportFormatOptions {

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "ndjson, json, csv, cqlsh-csv, escaped-csv, discord-chat-exporter, discord-package,"
              + " slack, mattermost, matrix, telegram, irssi or weechat (default: detected).")
  private @Nullable String format;

  @Option(
      names = "--map",
      paramLabel = "FIELD=COLUMN",
      split = ",",
      hideParamSyntax = true,
      description =
          "The columns that hold Weir's fields, between commas. Numbers from 1 mean CSV"
              + " without a header.")
  private Map<String, String> columns = new LinkedHashMap<>();

  @Option(
      names = "--channel",
      paramLabel = "CHANNEL",
      description = "The channel for all messages (default: as the source says).")
  private @Nullable String channel;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The zone of times without one, such as Europe/Paris (default: UTC).")
  private @Nullable String zone;

  @Option(
      names = "--date-order",
      paramLabel = "ORDER",
      description = "dmy or mdy, for dates such as 01/02/2024.")
  private ReadOptions.@Nullable DateOrder dateOrder;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "The encoding of files without a byte order mark (default: UTF-8).")
  private String encoding = "UTF-8";

  @Option(
      names = "--omit",
      paramLabel = "FIELDS",
      split = ",",
      hideParamSyntax = true,
      description = "Further fields of the source that stay out of the payload, between commas.")
  private Set<String> omitted = new LinkedHashSet<>();

  ReadOptions toReadOptions() {
    return new ReadOptions(
        Optional.ofNullable(format).map(Format::named),
        columns,
        Optional.ofNullable(channel).map(ImportFormatOptions::channel),
        Optional.ofNullable(zone).map(ImportFormatOptions::zone),
        Optional.ofNullable(dateOrder),
        charset(),
        omitted);
  }

  private static NumberOrName channel(String text) {
    try {
      return NumberOrName.channel(text);
    } catch (IllegalArgumentException e) {
      throw WeirException.invalid(String.valueOf(e.getMessage()));
    }
  }

  private static ZoneId zone(String name) {
    try {
      return ZoneId.of(name);
    } catch (DateTimeException _) {
      throw WeirException.invalid(
          "--zone \"%s\" is no zone such as Europe/Paris or +01:00".formatted(name));
    }
  }

  private Charset charset() {
    try {
      return Charset.forName(encoding);
    } catch (IllegalArgumentException _) {
      throw WeirException.invalid(
          "--encoding \"%s\" is no encoding such as windows-1252".formatted(encoding));
    }
  }
}
