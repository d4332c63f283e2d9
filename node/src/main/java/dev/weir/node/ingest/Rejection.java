package dev.weir.node.ingest;

/** A message that was not imported, and why. */
record Rejection(Location location, String reason) {}
