package dev.weir.chaos.sim;

import dev.weir.chaos.workload.Habits;
import java.time.Duration;

/**
 * The load of a run.
 *
 * @param sessions concurrent sessions
 * @param channels channels that the sessions share
 * @param gangs groups of sessions; the sessions of a group start their bursts together
 * @param every the interval between a group's bursts
 * @param goesOn the probability that a session continues its burst
 */
public record LoadPlan(
    int sessions, int channels, int gangs, Duration every, double goesOn, Habits habits) {

  LoadPlan with(Habits others) {
    return new LoadPlan(sessions, channels, gangs, every, goesOn, others);
  }

  /**
   * The factor by which bursts raise the variance of operation counts. Burst lengths are geometric.
   */
  double together() {
    return (1 + goesOn) / (1 - goesOn);
  }
}
