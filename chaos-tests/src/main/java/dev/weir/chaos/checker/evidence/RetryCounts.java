package dev.weir.chaos.checker.evidence;

/**
 * Retries and first tries, in a whole run or in its worst period (I17).
 *
 * @param where a node or a region
 * @param retries retries, hedges and hedged flights together
 * @param credit retries that the budgets allow before any first try
 */
public record RetryCounts(String where, long retries, long firstTries, long credit)
    implements Observation {}
