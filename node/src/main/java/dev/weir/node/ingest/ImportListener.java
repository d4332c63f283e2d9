package dev.weir.node.ingest;

/** Follows an import. The thread that runs the import calls it. */
public interface ImportListener {

  /** Hears nothing. */
  ImportListener NONE = new ImportListener() {};

  /** More of the source was read. */
  default void reading() {}

  /** The source is read and holds so many messages. */
  default void sorted(long messages) {}

  /** The import skips so many messages, which an interrupted import has settled. */
  default void resumed(long messages) {}

  /** A fact for the user. */
  default void noted(String text) {}

  /** A message was not imported. */
  default void rejected(Location location, String reason) {}

  /** So many messages are acknowledged or rejected. */
  default void settled(long messages) {}
}
