package dev.weir.node.ingest.format;

import java.io.IOException;

/**
 * A whole file is not what import reads. The message says what it looks like and what is wanted.
 */
final class UnknownFormat extends IOException {

  UnknownFormat(String looksLike, String advice) {
    super("looks like %s; %s".formatted(looksLike, advice));
  }

  UnknownFormat(String looksLike) {
    this(looksLike, "import reads " + Format.names());
  }
}
