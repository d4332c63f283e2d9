package dev.weir.node.ingest;

import java.util.UUID;

/**
 * How far an import came.
 *
 * @param source what is imported, and whereto
 * @param importId by which the database knows the run that came so far
 * @param lines the leading entries of the sorted source that are acknowledged or rejected
 * @param messages how many of them were accepted
 * @param added how many messages were not stored before
 * @param deleted how many messages were deleted before
 * @param rejected how many lines were rejected
 */
public record Checkpoint(
    String source,
    UUID importId,
    long lines,
    long messages,
    long added,
    long deleted,
    long rejected) {

  private static final UUID NOBODY = new UUID(0, 0);

  static Checkpoint start(String source) {
    return new Checkpoint(source, NOBODY, 0, 0, 0, 0, 0);
  }

  /** The same, reached by this run. */
  Checkpoint by(UUID run) {
    return new Checkpoint(source, run, lines, messages, added, deleted, rejected);
  }
}
