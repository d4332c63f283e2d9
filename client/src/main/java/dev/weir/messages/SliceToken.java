package dev.weir.messages;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The string form of a {@link Slice}: its kind, its id and any progress, joined by dots. */
final class SliceToken {

  private static final String NEWEST = "newest";
  private static final Pattern FORM =
      Pattern.compile("([a-z]+)\\.(-?\\d{1,19})(?:\\.([\\w-]{1,373}))?");
  private static final int MAX_SHOWN = 40;

  /** The client decodes it at the next read. */
  private record Restored(String token) implements Slice.Progress {}

  private SliceToken() {}

  static String format(Slice slice) {
    if (slice instanceof Slice.After after) {
      return "after."
          + after.id().value()
          + after.progress().map(progress -> "." + progress.token()).orElse("");
    } else if (slice instanceof Slice.Before before) {
      return "before." + before.id().value();
    } else if (slice instanceof Slice.Since since) {
      return "since." + since.id().value();
    }
    return slice instanceof Slice.Around around ? "around." + around.id().value() : NEWEST;
  }

  static Slice parse(String token) {
    if (token.equals(NEWEST)) {
      return Slice.newest();
    }
    Matcher parts = FORM.matcher(token);
    if (!parts.matches()) {
      throw invalid(token);
    }
    MessageId id;
    try {
      id = new MessageId(Long.parseLong(parts.group(2)));
    } catch (NumberFormatException e) {
      throw invalid(token);
    }
    Optional<Slice.Progress> progress = Optional.ofNullable(parts.group(3)).map(Restored::new);
    if (parts.group(1).equals("after")) {
      return new Slice.After(id, progress);
    }
    return switch (progress.isEmpty() ? parts.group(1) : "") {
      case "before" -> Slice.before(id);
      case "since" -> Slice.since(id);
      case "around" -> Slice.around(id);
      default -> throw invalid(token);
    };
  }

  private static WeirException invalid(String token) {
    String shown = token.length() <= MAX_SHOWN ? token : token.substring(0, MAX_SHOWN) + "…";
    return WeirException.invalid(
        "'%s' is not a cursor; pass the result of Slice.token() unchanged".formatted(shown));
  }
}
