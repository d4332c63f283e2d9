/**
 * Tools for injecting faults into a cluster: CQL proxies, a debugger, a throttle and a watchdog.
 *
 * <p>{@link dev.weir.chaos.nemesis.RegionHosts} gives each node its own network namespace, which
 * requires root. Methods block and are not thread-safe.
 */
@NullMarked
package dev.weir.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
