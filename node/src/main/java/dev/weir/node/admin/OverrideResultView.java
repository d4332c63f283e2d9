package dev.weir.node.admin;

/**
 * The result of a region command.
 *
 * @param order the resulting override
 * @param kept whether the database has stored it. If not, the node retries the write; the bridge
 *     spreads the override either way
 * @param explained the preflight figures in one line; empty if there are none
 */
public record OverrideResultView(
    String region, OverrideView order, boolean kept, String explained) {}
