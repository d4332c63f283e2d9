package dev.weir.node.admission;

/** Listener for requests that admission control refuses. Called on any thread; must not block. */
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
    CLIENT
  }

  void refused(Priority priority, Reason reason);
}
