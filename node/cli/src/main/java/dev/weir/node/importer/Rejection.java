package dev.weir.node.importer;

/** A message that was not imported, and why. */
record Rejection(SourceLocation location, String reason) {}
