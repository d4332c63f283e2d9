package dev.weir.node.admin;

/**
 * One member of the region.
 *
 * @param address where clients reach it
 * @param admin where operators reach it
 * @param weight its fraction of the ranges, relative to other members
 * @param phase {@code serving}, {@code draining} or {@code restarting}
 * @param present whether it is in the cluster view
 * @param coordinator whether it plans the range table
 * @param owned the number of ranges that it owns
 * @param standby the number of ranges for which it is the standby
 */
public record MemberView(
    String node,
    String address,
    String admin,
    int weight,
    String phase,
    boolean present,
    boolean coordinator,
    int owned,
    int standby) {

  public static final String SERVING = "serving";
  public static final String DRAINING = "draining";
}
