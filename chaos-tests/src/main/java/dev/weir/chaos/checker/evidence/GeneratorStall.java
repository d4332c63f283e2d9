package dev.weir.chaos.checker.evidence;

/** A period in which the load generator's process stood still, and with it its timers (I13). */
public record GeneratorStall(Period period) implements Observation {}
