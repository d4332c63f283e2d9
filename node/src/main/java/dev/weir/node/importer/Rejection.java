package dev.weir.node.importer;

/** A message that was not imported, and why. */
record Rejection(Location location, String reason) {}
