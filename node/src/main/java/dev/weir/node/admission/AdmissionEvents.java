package dev.weir.node.admission;

/**
 * Listener for requests that admission control holds back or refuses. Called on any thread; must
 * not block.
 */
@FunctionalInterface
public interface AdmissionEvents {

  /** Why a request would have waited too long. */
  enum Reason {
    /** The concurrency limit is reached. */
    LIMIT,
    /** The remaining slots are reserved for higher priorities. */
    PART,
    /** Traffic from remote regions grew faster than the ramp allows. */
    RAMP,
    /** The client has used its fair share. */
    CLIENT,
    /** The partition has used its share. */
    PARTITION
  }

  void refused(Priority priority, Reason reason);

  /** A request has found no place in its partition's share. */
  default void held() {}
}
