package dev.weir.node.ingest;

import java.io.IOException;

/** The messages to import, in any order. One thread reads a source, once. */
public interface Source {

  /** Receives what a source holds. */
  interface Sink {
    void accept(Entry entry);

    void reject(Location location, String reason);

    Remarks remarks();
  }

  /** The source can be read, but its syntax is broken from some place on. */
  final class Malformed extends IOException {
    public Malformed(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The name that errors use. */
  String name();

  /**
   * Passes all messages to the sink. Blocks.
   *
   * @throws IOException if the source breaks off; the messages up to there are valid
   */
  void read(Sink sink) throws IOException;
}
