package dev.weir.node.store.layout;

/**
 * A proposal: a new bucket starts at a time, and buckets have a given width from there on.
 *
 * @param fromMillis id time, in milliseconds since 1970
 * @param nonce tells equal proposals of two nodes apart, so that each has one proposer
 */
public record Change(long fromMillis, Width width, long nonce) {}
