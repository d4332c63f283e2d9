package dev.weir.messages;

/** The answer to a write: a quorum of the region's replicas has stored it. */
public record Acknowledged() implements Answer {}
