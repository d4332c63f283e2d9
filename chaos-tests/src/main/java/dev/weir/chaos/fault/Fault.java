package dev.weir.chaos.fault;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** The catalogue of faults that a run can inject, each with a stable number. */
public enum Fault {
  NODE_KILLED("F1", "a node is killed, and starts again"),
  OWNER_KILLED("F2", "the owner of a channel is killed under a flight with many waiters"),
  COORDINATOR_KILLED("F3", "the coordinator is killed while a view changes"),
  NODE_FROZEN("F4", "a node stands still for long, and goes on"),
  PAUSES("F5", "a node pauses for moments, again and again"),
  ROLLING_RESTART("F6", "all nodes are restarted in order, one after the other"),
  REGION_RESTARTED("F7", "all nodes of a region are killed at once, and start cold"),
  ALL_RESTARTED("F8", "everything is killed, and starts again"),
  MIXED_VERSIONS("F9", "a client or node speaks the version before"),
  PARTITION("F10", "a region falls into two halves"),
  ONE_WAY_PARTITION("F11", "some nodes hear others that do not hear them"),
  MERGE("F12", "two halves of a region meet again after both have served"),
  LOSS("F13", "packets are lost"),
  DISORDER("F14", "packets are late, in another order, and sent twice"),
  NARROW_LINK("F15", "only so many bytes pass in a second"),
  REGIONS_CUT("F16", "the link between two regions is cut, perhaps one way"),
  CLOGGED("F17", "links are clogged one after another, and freed in another order"),
  CLOCKS("F18", "wall clocks are wrong, and jump"),
  TIMERS("F19", "a host's timers stand still"),
  BAD_DISK("F20", "a disk is full, or answers with errors"),
  SLOW_DATABASE("F21", "a database is slow, or one of its replicas"),
  DATABASE_ERRORS("F22", "a database answers with errors, some of which leave it open"),
  REGION_LOST("F23", "a region's database dies, or flaps"),
  STALE_ROWS("F24", "a replica forgets what it had, and answers without it"),
  ANSWER_LOST("F25", "the answer is lost after the commit"),
  LOST_CLIENT("F26", "a client goes by an old table, a dead node or a far region"),
  STORM("F27", "most of the traffic is for one channel"),
  OVERLOAD("F28", "three times as much is asked as can be done"),
  BLOCKED_THREADS("F29", "a node's event loops or executors are blocked"),
  FULL_MEMORY("F30", "a node's heap or direct memory is all but full"),
  BROKEN_FRAMES("F31", "frames are malformed, cut short, or have flipped bits"),
  WRONG_LENGTHS("F32", "frames claim to be huge, or are tiny and many"),
  SLOW_PEERS("F33", "peers send a byte now and then, are half gone, or never read"),
  MANY_CONNECTIONS("F34", "thousands connect, until a node has no file descriptors left"),
  BAD_CERTIFICATES("F35", "a peer's certificate is expired, of a stranger, or missing"),
  BAD_TOKENS("F36", "an access token is wrong, expired, revoked, or another caller's"),
  ALL_SLOW("F37", "the databases of all regions are slow at once"),
  NODE_CUT_OFF("F38", "one node alone loses the way to its database"),
  ONE_CLOCK("F39", "one node's clock is five minutes off");

  private static final Set<Fault> NOT_SIMULATED =
      Collections.unmodifiableSet(
          EnumSet.of(
              ROLLING_RESTART,
              NARROW_LINK,
              BAD_DISK,
              BLOCKED_THREADS,
              FULL_MEMORY,
              BROKEN_FRAMES,
              WRONG_LENGTHS,
              SLOW_PEERS,
              MANY_CONNECTIONS,
              BAD_CERTIFICATES,
              BAD_TOKENS));

  /** Faults that exist only in the simulator. */
  private static final Set<Fault> ONLY_SIMULATED =
      Collections.unmodifiableSet(
          EnumSet.of(CLOGGED, STALE_ROWS, ALL_SLOW, NODE_CUT_OFF, ONE_CLOCK));

  private final String number;
  private final String meaning;

  Fault(String number, String meaning) {
    this.number = number;
    this.meaning = meaning;
  }

  /**
   * Returns the faults that the simulator supports. The others need real processes, sockets or
   * disks.
   */
  public static Set<Fault> simulated() {
    return EnumSet.complementOf(EnumSet.copyOf(NOT_SIMULATED));
  }

  /** Returns the faults that can be injected into real processes. */
  public static Set<Fault> ofProcesses() {
    return EnumSet.complementOf(EnumSet.copyOf(ONLY_SIMULATED));
  }

  /** Returns the catalogue number, such as {@code F10}. */
  public String number() {
    return number;
  }

  public String meaning() {
    return meaning;
  }

  /** Looks up a fault by its number, such as {@code F10}. */
  public static Optional<Fault> of(String number) {
    return Arrays.stream(values()).filter(fault -> fault.number.equals(number)).findFirst();
  }
}
