package dev.weir.client.protocol;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;

/** Encodes and decodes the call options in a request header's flag byte. */
final class RequestFlags {

  private static final int LEVEL_MASK = 0b11;
  private static final int EVENTUAL = 0;
  private static final int SESSION = 1;
  private static final int STRONG = 2;
  private static final int FORWARDED = 0b100;
  private static final int EXPLAINED = 0b1000;
  private static final int REGIONAL = 0b1_0000;

  private RequestFlags() {}

  static int of(Query query) {
    if (query instanceof Query.LeaseForNode) {
      return REGIONAL;
    }
    if (!(query.untraced() instanceof Query.Ask ask)) {
      return 0;
    }
    int level =
        switch (ask.level()) {
          case EVENTUAL -> EVENTUAL;
          case SESSION -> SESSION;
          case STRONG -> STRONG;
        };
    return level
        | (ask.forwarded() ? FORWARDED : 0)
        | (ask.explained() ? EXPLAINED : 0)
        | (ask.regional() ? REGIONAL : 0);
  }

  static int withForwarded(int flags, boolean forwarded) {
    return forwarded ? flags | FORWARDED : flags & ~FORWARDED;
  }

  /** Combines a decoded body with its header's options. */
  static Query queryOf(Object body, int flags, RequestExtensions extensions, FieldSource source) {
    boolean regional = (flags & REGIONAL) != 0;
    if (body instanceof Request<?> request) {
      Query.Ask ask =
          new Query.Ask(
              request,
              levelOf(flags, source),
              (flags & FORWARDED) != 0,
              regional,
              extensions.durability(),
              extensions.tokens(),
              (flags & EXPLAINED) != 0);
      return extensions.trace().isPresent() ? new Query.Traced(ask, extensions.trace().get()) : ask;
    }
    return regional && body instanceof Query.LeaseWorker lease
        ? new Query.LeaseForNode(lease.holder(), lease.kept())
        : extensions.withEighth((Query) body);
  }

  private static ReadLevel levelOf(int flags, FieldSource source) {
    int number = flags & LEVEL_MASK;
    return switch (number) {
      case EVENTUAL -> ReadLevel.EVENTUAL;
      case SESSION -> ReadLevel.SESSION;
      case STRONG -> ReadLevel.STRONG;
      default ->
          throw source.refused(
              ErrorCode.INVALID_ARGUMENT, "read level %d does not exist".formatted(number));
    };
  }
}
