package dev.weir.node.copy;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.util.Objects;

/** Builds a copy's refusals, and shortens error messages to fit into a heartbeat. */
final class Problems {

  /** Problems travel in every heartbeat, and the driver's errors may list every database node. */
  private static final int MAX_LENGTH = 500;

  private Problems() {}

  static String describe(Throwable error) {
    return shortened(Objects.requireNonNullElse(error.getMessage(), error.toString()));
  }

  static String shortened(String text) {
    return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "…";
  }

  static WeirException refused(String why) {
    return new WeirException(ErrorCode.COPY_REFUSED, why);
  }
}
