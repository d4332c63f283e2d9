package dev.weir.chaos.checker.evidence;

import java.util.OptionalLong;

/**
 * When the members of a cluster view converged on one range table (I18).
 *
 * @param region the members' names
 * @param viewNanos when all members had the view and could reach each other
 * @param agreedNanos {@code viewNanos} plus the members' longest disagreement; empty if they never
 *     agreed
 * @param untilNanos the end of the observation
 */
public record TableAgreement(
    String region, long viewNanos, OptionalLong agreedNanos, long untilNanos)
    implements Observation {}
