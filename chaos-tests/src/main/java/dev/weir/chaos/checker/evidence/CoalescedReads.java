package dev.weir.chaos.checker.evidence;

/**
 * Concurrent reads of the same page, in a channel without writes (I22).
 *
 * @param where the callers
 * @param reads answered reads
 * @param shared reads answered by another read's query
 */
public record CoalescedReads(String where, long reads, long shared) implements Observation {}
